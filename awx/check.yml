# Refuses a site whose jobs could not work, before AWX is changed.
- name: Check that everything is given
  ansible.builtin.assert:
    that: __awx_missing | length == 0
    fail_msg: >-
      {{ __awx_missing | join(', ') }}: not set, expected a value; set it in {{ __awx_inventory }}/group_vars/all/awx.yml. The first lines of
      playbooks/awx.yml say what it is.
    quiet: true
  vars:
    __awx_missing: "{{ __awx_needed | reject('in', query('ansible.builtin.varnames', '^awx_')) }}"

- name: Look for the site's secrets in the repository
  ansible.builtin.command:
    argv: [git, ls-files, --, "{{ __awx_secrets_dir }}"]
    chdir: "{{ __awx_root }}"
  register: __awx_secrets
  changed_when: false
  failed_when: false # outside a repository, the next task says what to do
  check_mode: false

- name: Check that jobs will find them
  ansible.builtin.assert:
    that: __awx_secrets.stdout | length > 0
    fail_msg: >-
      {{ __awx_secrets_dir }}: found nothing of it in git, expected the site's secrets, for jobs have only what is in git, and would make new ones; encrypt
      them with ansible-vault (docs/first-site.md), then git add --force, commit and push.
    quiet: true

- name: Check that AWX will take the hosts in the same order
  ansible.builtin.assert:
    that: __awx_order_problem | length == 0
    fail_msg: "{{ __awx_order_problem }}"
    quiet: true
  vars:
    __awx_order_problem: "{{ hostvars[groups['mailservers'] | first].__host_order_problem }}"

- name: Check the repository of an installed site
  when: __awx_installed
  block:
    # These paths are relative to the top of the repository, where AWX starts a job.
    - name: List the committed files # noqa: command-instead-of-module
      ansible.builtin.command:
        argv: [git, ls-tree, -r, --full-tree, --name-only, HEAD, ansible.cfg, awx]
        chdir: "{{ __awx_root }}"
      register: __awx_committed
      changed_when: false
      failed_when: false # without a commit, the next task reports all files
      check_mode: false

    - name: Check that jobs will find their playbooks and ansible.cfg
      ansible.builtin.assert:
        that: __awx_uncommitted | length == 0
        fail_msg: >-
          {{ __awx_uncommitted | join(', ') | truncate(120) }}: not committed, expected at the top of the site's git
          repository. AWX was not changed. Run `git add ansible.cfg awx` in {{ __awx_root }}, commit, push, and run
          this playbook again.
        quiet: true
      vars:
        __awx_uncommitted: >-
          {{ (['ansible.cfg'] + __awx_jobs.templates | map(attribute='playbook'))
             | reject('in', __awx_committed.stdout_lines) }}
