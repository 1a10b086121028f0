# Puts the site's jobs into AWX: its inventory, credentials, a job template for each playbook that is run regularly, workflows and schedules (awx/jobs.yml).
#   CONTROLLER_HOST=https://awx.example.org CONTROLLER_OAUTH_TOKEN=... ansible-playbook -i inventories/mysite playbooks/awx.yml [--check --diff]
# With an installed collection, run mail.ha.awx in the site's directory. It also writes awx/ there, which has to be
# committed: a playbook for each job, and the definition of the image. --tags files does only that, without an AWX.
# These stand in the inventory, in group_vars/all/awx.yml, or are given with -e:
#   awx_project_url          the git repository with the site's inventory; awx_project_branch if it is not the usual branch
#   awx_project_key_file     private key for that, if it needs one
#   awx_image                image of the execution environment, built from awx/execution-environment.yml
#   awx_ssh_key_file         private key with which AWX logs in to the nodes
#   awx_vault_password_file  the password with which the site's secrets are encrypted
#   awx_organization         everything in AWX is named after it; by default mail_service_name, or for a site inside a
#                            checkout the name of the inventory's directory
#   awx_job_state_dir        mail_state_dir of jobs: a volume in their containers. Otherwise a job's files end with it
#   awx_site_jobs            additions and changes to the collection's awx/jobs.yml, in the form of awx_jobs there
# AWX does not tell secrets, so those that it has stay; -e awx_new_secrets=true sends them again. -e awx_state=absent removes all of it from AWX.
# Connects to no node. See docs/awx.md.
- name: Put the site's jobs into AWX
  hosts: localhost
  connection: local
  gather_facts: false
  vars_files: [../awx/jobs.yml]
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    __awx_installed: "{{ (playbook_dir ~ '/../MANIFEST.json') is file }}"
    # The top of the repository that becomes AWX's project.
    __awx_root: "{{ (ansible_config_file | default('', true) if __awx_installed else playbook_dir) | dirname }}"
    __awx_hosts_file: "{{ ansible_inventory_sources | last }}/hosts.yml"
    __awx_source: "{{ __awx_hosts_file if __awx_hosts_file is file else ansible_inventory_sources | last }}"
    # The inventory's directory, as seen from the top of the repository.
    __awx_inventory: "{{ (__awx_source if __awx_source is directory else __awx_source | dirname) | relpath(__awx_root) }}"
    # The inventory directories of all installed sites have the same name.
    __awx_site: >-
      {{ awx_organization | default(mail_service_name if __awx_installed else __awx_inventory | basename, true) }}
    __awx_secrets_dir: "{{ hostvars[groups['all'][0]].mail_secrets_dir }}"
    __awx_needed: [awx_project_url, awx_image, awx_ssh_key_file, awx_vault_password_file]
    __awx_credentials:
      - {name: "{{ __awx_site }} nodes", type: Machine, input: ssh_key_data, file: "{{ awx_ssh_key_file | default('') }}"}
      - {name: "{{ __awx_site }} secrets", type: ha-mail, input: vault_password, file: "{{ awx_vault_password_file | default('') }}"}
      - {name: "{{ __awx_site }} project", type: Source Control, input: ssh_key_data, file: "{{ awx_project_key_file | default('') }}"}
    __awx_specs: "{{ (lookup('ansible.builtin.file', 'meta/argument_specs.yml') | from_yaml).argument_specs }}"
    __awx_jobs: >-
      {{ __awx_specs | mail.ha.awx_jobs(awx_jobs, __awx_common, changes=awx_site_jobs | default({}),
                                        directory='awx' if __awx_installed else 'playbooks') }}
    __awx_common:
      organization: "{{ __awx_site }}"
      project: "{{ __awx_site }}"
      inventory: "{{ __awx_site }}"
      execution_environment: "{{ __awx_site }}"
      credentials: ["{{ __awx_site }} nodes", "{{ __awx_site }} secrets"]
      extra_vars: >-
        {{ __awx_job_vars | combine({'mail_state_dir': awx_job_state_dir} if awx_job_state_dir is defined else {}) }}
    __awx_job_vars:
      # AWX writes its own inventory for each job, but secrets and other files are beside the site's.
      inventory_dir: /runner/project/{{ __awx_inventory }}
      # A secret that a job created would be lost with its container.
      mail_secrets_make: false
    __awx_state: "{{ awx_state | default('present') }}"
    # What check mode would create. It cannot compare what needs that.
    __awx_made: "{{ query('ansible.builtin.vars', *query('ansible.builtin.varnames', '^__awx_made_')) }}"
    __awx_each: "{{ __awx_made | rejectattr('results', 'defined') + __awx_made | selectattr('results', 'defined') | map(attribute='results') | flatten }}"
    __awx_new: "{{ __awx_each | selectattr('changed', 'defined') | selectattr('changed') | rejectattr('id', 'defined') }}"
  tasks:
    - name: Refuse a state that does not exist
      ansible.builtin.assert:
        that: __awx_state in ['present', 'absent']
        fail_msg: "awx_state: found '{{ __awx_state }}', expected present or absent; give one of them."
        quiet: true

    - name: Prepare the repository
      when: __awx_state == 'present'
      tags: [files]
      block:
        - name: Check that AWX can find the inventory
          ansible.builtin.assert:
            that:
              - __awx_root | length > 0
              - ansible_inventory_sources | length == 1
              - __awx_inventory is not match('[.][.]')
            fail_msg: >-
              Found the inventory {{ ansible_inventory_sources | join(' and ') }}, expected one in
              {{ __awx_root or 'a directory with ansible.cfg' }}, because AWX takes both from one git repository. Put
              it there and name it with -i, or install the collection and run mail.ha.awx in the site's directory.
            quiet: true

        - name: Write the files that AWX needs in an installed site
          ansible.builtin.import_tasks: ../awx/write.yml
          when: __awx_installed

    # The lookup returns none only if it cannot load that plugin.
    - name: Check that the collection awx.awx is installed
      ansible.builtin.assert:
        that: >-
          lookup('ansible.builtin.config', 'return_all', plugin_type='lookup', plugin_name='awx.awx.controller_api',
                 on_missing='skip', errors='ignore') is not none
        fail_msg: >-
          The collection awx.awx is not installed, expected version 24.6.1; run:
          ansible-galaxy collection install awx.awx:24.6.1
        quiet: true

    - name: Check that it is said which AWX
      ansible.builtin.assert:
        that: lookup('ansible.builtin.env', 'CONTROLLER_HOST') | length > 0
        fail_msg: "CONTROLLER_HOST: not set, expected the address of AWX; export it, and CONTROLLER_OAUTH_TOKEN with a token of an administrator."
        quiet: true

    - name: Check the site
      ansible.builtin.import_tasks: ../awx/check.yml
      when: __awx_state == 'present'

    - name: Create what is missing and change what differs
      ansible.builtin.include_tasks:
        file: ../awx/create.yml
        apply:
          # On the play, this would fail to parse without awx.awx.
          module_defaults: &controller
            group/awx.awx.controller: {request_timeout: 60}
          when: not ansible_check_mode or __awx_new | length == 0
      when: __awx_state == 'present'

    - name: Say what check mode could not compare
      mail.ha.show:
        text: AWX lacks some of this. What needs it was not compared, and would be created or changed too.
      when: ansible_check_mode and __awx_new | length > 0

    - name: Remove all of it
      ansible.builtin.include_tasks:
        file: ../awx/remove.yml
        apply:
          module_defaults: *controller
      when: __awx_state == 'absent'
