# Installing Postfix removes any other MTA, but policy_rc_d keeps dpkg from stopping it: its daemon would stay on
# port 25, and its timers would fail. This also cleans up a node on which that has happened.
- name: Look for running or failed units of another MTA
  ansible.builtin.command:
    argv: >-
      {{ ['systemctl', 'list-units', '--plain', '--no-legend', '--full',
          '--state=running,start,auto-restart,waiting,listening,failed'] + __postfix_other_mta_units }}
  vars: &units
    # Of the Debian packages that provide mail-transport-agent and so conflict with Postfix.
    __postfix_other_mta_units: ['exim4*', 'sendmail*', 'opensmtpd*', 'nullmailer*', 'msmtpd*', 'courier-m[st]a*']
  register: __postfix_other_mta
  changed_when: false
  check_mode: false

# With patterns, because systemd forgets a stopped unit and then refuses its name.
- name: Stop them and clear their failures
  ansible.builtin.command:
    argv: "{{ ['systemctl', item] + __postfix_other_mta_units }}"
  vars: *units
  loop: [stop, reset-failed]
  changed_when: true
  when: __postfix_other_mta.stdout_lines | length > 0

- name: Report the units that a real run would stop
  ansible.builtin.debug:
    msg: "Would stop {{ __postfix_other_mta.stdout_lines | map('split') | map('first') | join(', ') }}."
  changed_when: true
  when: ansible_check_mode and __postfix_other_mta.stdout_lines | length > 0
