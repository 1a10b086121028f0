- name: Refuse rules that do not say what they open
  ansible.builtin.assert:
    that:
      - item.name is match('^[A-Za-z0-9 ._-]{1,100}$')
      - (item.ports | default([]) | length > 0) == (item.protocol != 'vrrp')
      - item.ports | default([]) | map('string') | reject('match', '^[0-9]{1,5}(-[0-9]{1,5})?$') | length == 0
      - item.sources4 | default([]) | reject('match', '^[0-9./]+$') | length == 0
      - item.sources6 | default([]) | reject('match', '^[0-9A-Fa-f:./]+$') | reject('search', ':') | length == 0
    fail_msg: >-
      host_firewall_rules or host_firewall_extra_rules: the rule {{ item | to_json }} cannot be used. Expected: a name of letters, digits,
      spaces and ._- ; ports (numbers or ranges like 49152-49251) for tcp and udp, none for vrrp; sources4 and sources6 with addresses or
      networks of their family, no host names, because the filter must work before names can be looked up.
    quiet: true
  loop: "{{ host_firewall_rules + host_firewall_extra_rules }}"
  loop_control:
    label: "{{ item.name }}"

- name: Configure
  ansible.builtin.import_tasks: configure.yml

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
