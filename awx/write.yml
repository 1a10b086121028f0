# AWX runs only playbooks that are files of its project, so an installed site gets one for each job.
- name: Check that the site pins a release
  ansible.builtin.assert:
    that: (__awx_root ~ '/requirements.yml') is file
    fail_msg: >-
      {{ __awx_root }}/requirements.yml: not found, expected the release of mail.ha to build the image from; write it
      as mail.ha.new_site does.
    quiet: true

- name: Create the directory awx
  ansible.builtin.file:
    path: "{{ __awx_root }}/awx"
    state: directory
    mode: u+rwx

- name: Write a playbook for each job
  ansible.builtin.copy:
    content: |
      # Written by mail.ha.awx, which overwrites changes.
      - name: Run {{ item }}
        ansible.builtin.import_playbook: mail.ha.{{ item | replace('-', '_') }}
    dest: "{{ __awx_root }}/awx/{{ item }}.yml"
    mode: u+rw
  loop: "{{ __awx_specs | list }}"

- name: Write the script that reads the vault password in a job
  ansible.builtin.copy:
    src: "{{ playbook_dir | dirname }}/awx/vault-password"
    dest: "{{ __awx_root }}/awx/vault-password"
    mode: u+rwx

- name: Write the definition of the execution environment
  ansible.builtin.template:
    src: "{{ playbook_dir | dirname }}/awx/templates/execution-environment.yml.j2"
    dest: "{{ __awx_root }}/awx/execution-environment.yml"
    mode: u+rw
  vars:
    __awx_base: "{{ lookup('ansible.builtin.file', playbook_dir ~ '/../awx/execution-environment.yml') | from_yaml }}"
    __awx_manifest: "{{ lookup('ansible.builtin.file', playbook_dir ~ '/../MANIFEST.json') | from_json }}"
    __awx_pins: "{{ (lookup('ansible.builtin.file', __awx_root ~ '/requirements.yml') | from_yaml).collections }}"
    __awx_tarballs: "{{ __awx_pins | selectattr('type', 'defined') | selectattr('type', 'equalto', 'file') }}"
