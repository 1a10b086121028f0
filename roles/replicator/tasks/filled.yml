# However long it takes: the timeout counts seconds without progress.
- name: Wait until all mailboxes are on two mailservers
  ansible.builtin.command:
    argv: ["{{ __replicator_root | default('') }}/usr/local/lib/ha-mail/replicator", wait, '300']
  register: __replicator_whole
  changed_when: false
  failed_when: false # the next task fails, and says why

- name: Check that they are
  ansible.builtin.assert:
    that: __replicator_whole.rc == 0
    fail_msg: >-
      The mailboxes of {{ inventory_hostname }} are not all on two mailservers: {{ __replicator_whole.stderr | trim }}
      Fix that, then run this again.
    quiet: true
