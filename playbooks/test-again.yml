# Lab only: checks that another run of all roles on a finished cluster changes nothing, also in check mode.
#   -e test_again_how=run           only the second run; `check` for check mode only
#   -e test_again_limit=lb1,mail1   only on these nodes
- name: Check that another run changes nothing
  hosts: localhost
  gather_facts: false
  vars:
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    __test_again_options: {run: [--diff], check: [--check, --diff]}
    # localhost, because it checks the inventory.
    __test_again_limit: "{{ ['--limit', 'localhost,' ~ test_again_limit] if test_again_limit is defined else [] }}"
  tasks:
    - name: Run site.yml and accounts.yml again, then in check mode
      mail.ha.run_playbook:
        playbooks: [site.yml, accounts.yml]
        options: "{{ item + __test_again_limit + ['--extra-vars=mail_force_roles=true'] }}"
      loop: "{{ (test_again_how | default('run check')).split() | map('extract', __test_again_options) }}"
      register: __test_again_runs
      failed_when: __test_again_runs is failed or __test_again_runs.changed_hosts | length > 0
