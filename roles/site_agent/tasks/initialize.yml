# Before Patroni first starts, so that a new site copies the directory instead of creating one.
- name: Record which site is active, if that is not known yet
  ansible.builtin.command:
    argv: ["{{ __site_agent_program }}", init, "--first={{ __site_agent_first | default('') }}"]
    stdin: "{{ __site_agent_settings | to_json }}"
  register: __site_agent_init
  changed_when: __site_agent_init.stdout_lines[-1:] == ['changed']
  failed_when: false # the next task fails for all hosts, and says why
  run_once: true
  when: not ansible_check_mode

- name: Check that the site knows its place
  ansible.builtin.assert:
    that: __site_agent_init.rc == 0
    fail_msg: "{{ __site_agent_init.stderr }}"
    quiet: true
  when: not ansible_check_mode
