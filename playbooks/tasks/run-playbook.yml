# Runs run_playbook in a child process, with this run's options and passwords: some of its hosts may become
# unreachable, and this play has to go on.
#   run_playbook_vars, run_playbook_limit     its variables, and arguments such as --limit=mail2
#   run_playbook_log                          its log, relative to mail_state_dir; upgrade/NAME.log unless given
#   run_playbook_tries, run_playbook_pause    once unless given; seconds between two tries
#   run_playbook_inventory                    the sources of another site's inventory; that site's lock is not held
#   run_playbook_nice                         its niceness
- name: Run playbooks/{{ run_playbook }}
  mail.ha.run_playbook:
    playbooks: ["{{ __run_playbook_dir }}/{{ run_playbook }}"]
    inventory: "{{ [run_playbook_inventory | default([])] | flatten }}"
    options: "{{ run_playbook_limit | default([]) }}"
    variables: >-
      {{ run_playbook_vars | default({})
         | combine({'__lock_inherited': __run_playbook_lock} if __run_playbook_lock else {}) }}
    log: "{{ [mail_state_dir | default(playbook_dir ~ '/state'), __run_playbook_log] | path_join }}"
    nice: "{{ run_playbook_nice | default(0) }}"
  vars:
    # A role may be called from a site's own playbook, which has neither our playbooks nor our group_vars beside it.
    __run_playbook_dir: "{{ (role_path ~ '/../../playbooks') | realpath if role_path is defined else playbook_dir }}"
    __run_playbook_lock: "{{ {} if run_playbook_inventory | default([]) else hostvars['localhost'].__lock | default({}) }}"
    __run_playbook_log: >-
      {{ run_playbook_log | default('upgrade/' ~ run_playbook | splitext | first ~ '.log') }}
  timeout: 0 # --task-timeout applies to each task of the child
  register: __run_playbook
  until: __run_playbook is not failed
  # Ansible counts those after the first one.
  retries: "{{ run_playbook_tries | default(1) | int - 1 }}"
  delay: "{{ run_playbook_pause | default(2) }}"
