- name: Retire the copies of mailboxes that the new primary and replica both have
  ansible.builtin.command:
    argv: [/usr/local/lib/ha-mail/replicator, leave]
    stdin: "{{ __replicator_about }}"
  ignore_unreachable: true
  register: __replicator_left
  changed_when: __replicator_left.stdout | default('') | length > 0
