- name: Wait until the hoster confirms the addresses that belong here
  ansible.builtin.command: /usr/local/lib/ha-mail/floating-address status
  register: __floating_address_status
  changed_when: false
  until: __floating_address_status.rc == 0
  retries: "{{ floating_address_command_seconds | int // 3 }}"
  delay: 3
  failed_when: false # the next task fails, and says what to do

- name: Fail if it does not
  ansible.builtin.assert:
    that: __floating_address_status.rc == 0
    quiet: true
    fail_msg: >-
      On {{ inventory_hostname }}: {{ __floating_address_status.stdout or __floating_address_status.stderr }} Expected
      who_has to print {{ floating_address_machine }}; correct mail_floating_commands or mail_hoster_id.
