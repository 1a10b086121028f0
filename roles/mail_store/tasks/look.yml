# One look at all copies. Includes itself for the next one, because `until` repeats a single task only.
# The program is sent along, so it is the same everywhere, whatever version of this role the other nodes have.
- name: Inspect each replica
  ansible.builtin.script:
    cmd: >-
      {{ ([role_path ~ '/../../node/bin/mail-store-compare', mail_store_gluster_brick_path]
          + __mail_store_compared.arguments + __mail_store_through) | map('quote') | join(' ') }}
  vars:
    # Nothing comes any more: GlusterFS has forgotten what is missing. It notices when somebody asks for it by name.
    __mail_store_through: "{{ ['--look', mail_store_path] if __mail_store_compared.stuck > 0 else [] }}"
  delegate_to: "{{ item }}"
  loop: "{{ __mail_store_compared_nodes }}"
  register: __mail_store_looks
  changed_when: false
  check_mode: false

- name: Compare the contents of the replicas
  ansible.builtin.set_fact:
    __mail_store_compared: >-
      {{ dict(__mail_store_looks.results | map(attribute='item') | zip(__mail_store_looks.results | map(attribute='stdout')))
         | mail.ha.mail_store_compared(__mail_store_compared, mail_store_compare_read) }}

- name: Show the sync progress
  mail.ha.show:
    text: "{{ __mail_store_compared.text }}"

- name: Fail if the sync makes no progress
  ansible.builtin.fail:
    msg: >-
      The copies of the mail on {{ __mail_store_compared_nodes | join(' and ') }} differ, expected the same on each.
      {{ (__mail_store_compared.differences[:5] | join('; ') ~ (__mail_store_compared.differences | length > 5)
         | ternary('; and ' ~ (__mail_store_compared.differences | length - 5) ~ ' more', '') ~ '.')
         if __mail_store_compared.differences else __mail_store_compared.text }}
      {{ __mail_store_compared_advice }}
  # Three looks at least, for one may take longer than that, and the second finds which differences last.
  when: __mail_store_compared.stuck >= 3 and __mail_store_compared.waited >= mail_store_compare_patience | int

- name: Wait for GlusterFS to heal
  ansible.builtin.wait_for:
    timeout: 3
  when: __mail_store_compared.stuck > 0

- name: Inspect the replicas again
  ansible.builtin.include_tasks: look.yml
  when: not __mail_store_compared.same
