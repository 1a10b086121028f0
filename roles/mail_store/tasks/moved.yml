# The inventory does not say any more that mailboxes move, or says another place.
- name: Read where each mailbox is stored
  # Not there: a run was cut off before it could prepare the move, so nothing has moved.
  ansible.builtin.command: sh -c "[ ! -e {{ __mail_store_migrate }} ] && echo '[]' || exec {{ __mail_store_migrate }} places"
  register: __mail_store_places
  changed_when: false
  check_mode: false
  vars:
    __mail_store_migrate: /usr/local/lib/ha-mail/migrate-mailboxes

- name: Check that all have come to the place that counts from now on
  ansible.builtin.assert:
    that:
      - __mail_store_behind | length == 0
      - mail_store_next_path == ''
      - __mail_store_kind != 'local' or mail_store_path == __mail_store_next
    fail_msg: >-
      mail_store_strategy is {{ mail_store_strategy }} with the path {{ mail_store_path }}, and {{ __mail_store_behind | length }} mailboxes
      are stored elsewhere
      {{ '(' ~ __mail_store_behind[:3] | map(attribute='address') | join(', ') ~ (', ...)' if __mail_store_behind | length > 3 else ')')
         if __mail_store_behind else '' }}, expected none, and either mail_store_strategy: replicated with mail_store_path: {{ __mail_store_next }}, or what was
      there before mail_store_next_path. Set mail_store_next_path back to {{ __mail_store_next }}, and let mail.ha.migrate_store move them all first.
    quiet: true
  vars:
    __mail_store_behind: "{{ __mail_store_places.stdout | from_json | rejectattr('moved', 'equalto', __mail_store_kind == 'local') | list }}"
