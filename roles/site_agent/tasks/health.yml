# A closed site is a valid state. The wait covers the confirmation of a site that its record names.
- name: Wait until the node knows its mode
  ansible.builtin.command: "{{ __site_agent_program }} status --json"
  register: __site_agent_health
  changed_when: false
  failed_when: false
  until: >-
    __site_agent_status.mode | default('closed') != 'closed'
    or __site_agent_status.active | default('') == site_agent_other.name
    or __site_agent_health.attempts | default(1) >= 15
  retries: 15
  delay: 1
  vars: &status
    __site_agent_status: "{{ __site_agent_health.stdout | from_json if __site_agent_health.rc == 0 else {} }}"

- name: Fail if the site agent does not work
  ansible.builtin.assert:
    that: __site_agent_status.active | default('', true) != ''
    fail_msg: >-
      The site agent on {{ inventory_hostname }} does not know the active site after 15 s
      ({{ __site_agent_health.stderr | default('no record', true) }}). See "journalctl -u ha-mail-site".
    quiet: true
  vars: *status

- name: Warn if the node does not reach the witness
  mail.ha.show:
    text: >-
      WARNING: {{ inventory_hostname }} does not reach the quorum with the witness, and cannot serve without it. See
      "journalctl -u ha-mail-site".
  when: __site_agent_status.quorum is false
  vars: *status
