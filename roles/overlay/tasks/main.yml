# HAProxy binds any address without an error, so a wrong one would leave the mail ports closed.
- name: Look for the addresses at which this node serves clients
  ansible.builtin.command: ip -oneline address show to {{ item }}
  loop: "{{ overlay_served_addresses }}"
  register: __overlay_served
  changed_when: false
  check_mode: false

- name: Check that the machine has them
  ansible.builtin.assert:
    that: __overlay_missing | length == 0
    quiet: true
    fail_msg: >-
      No interface of {{ inventory_hostname }} has {{ __overlay_missing | join(', ') }}, expected the machine's own
      address. Correct mail_public_address or mail_public_address6; behind NAT, set mail_bind_address to the address
      that the machine has.
  vars:
    __overlay_missing: "{{ __overlay_served.results | rejectattr('stdout') | map(attribute='item') | list }}"

- name: Configure the network
  ansible.builtin.import_tasks: configure.yml

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
