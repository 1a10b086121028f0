- name: Read which addresses this node holds
  ansible.builtin.command: /usr/local/lib/ha-mail/vrrp-addresses status
  register: __keepalived_status
  changed_when: false
  until: __keepalived_status.rc == 0
  retries: 20
  delay: 1
  failed_when: false # the next task fails, and says what to do

- name: Check that every instance is master or backup and that the addresses match
  ansible.builtin.assert:
    that: __keepalived_status.rc == 0
    quiet: true
    fail_msg: >-
      keepalived on {{ inventory_hostname }} reports {{ __keepalived_status.stdout or __keepalived_status.stderr }}; expected
      was MASTER with its address present, or BACKUP without it, for each of
      {{ __keepalived_own_instances | map(attribute='name') | join(', ') }}. FAULT means that a check fails
      ({{ keepalived_checks | join(', ') }}): journalctl -u ha-mail-vrrp-checker -u keepalived names it.

- name: Read how the kernel schedules keepalived
  ansible.builtin.command: ps -C keepalived -o class=
  register: __keepalived_scheduled
  changed_when: false
  failed_when: false # it works without, see below

- name: Report a keepalived without real-time priority
  ansible.builtin.debug:
    msg: >-
      keepalived on {{ inventory_hostname }} works, but without real-time priority, so addresses may move when the node is busy. A container needs
      CAP_SYS_NICE and real-time bandwidth from its host; journalctl -t vrrp-fence has the kernel's reason.
  when: __keepalived_scheduled.rc == 0 and 'RR' not in __keepalived_scheduled.stdout
