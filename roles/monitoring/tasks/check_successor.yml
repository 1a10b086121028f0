# Before this monitor is removed, one of __monitoring_successors has to run.
- name: Ask the remaining monitors whether their daemons run
  ansible.builtin.command: # noqa: command-instead-of-module
    argv: "{{ ['systemctl', 'is-active', 'ha-mail-prober.service'] + __monitoring_units }}"
  delegate_to: "{{ __monitoring_successor }}"
  # Without a list, Ansible fails on delegate_to even where the task is skipped.
  loop: "{{ __monitoring_successors | default([]) }}"
  loop_control:
    loop_var: __monitoring_successor
  register: __monitoring_successor_states
  ignore_unreachable: true
  any_errors_fatal: false # or an unreachable host would end the play all the same
  check_mode: false
  changed_when: false
  failed_when: false # the exit code is 0 as soon as one unit is active

- name: Check that another monitor runs
  ansible.builtin.assert:
    that: >-
      ['active'] in __monitoring_successor_states.results | map(attribute='stdout_lines', default=[]) | map('unique')
    fail_msg: >-
      {{ inventory_hostname }} stays a monitor: found no running monitor on {{ __monitoring_successors | join(', ') }},
      expected one to take over. Run mail.ha.site for those hosts, then repeat this command. If this host has left
      the group monitors, put it back until then, because the nodes admit only that group to their metrics.
    quiet: true
