# A drill is no relapse, and its clients have to see the failback. The next health check reports a node that stays away.
- name: Save until when clients are watched
  ansible.builtin.set_fact:
    __drill_watched_until: "{{ now().timestamp() + __drill_heal | int }}"
    __drill_holders: "{{ (drill_loadbalancers + drill_mailservers) | map(attribute='name') | unique }}"

- name: Wait for the nodes that boot
  ansible.builtin.wait_for_connection:
    timeout: "{{ drill_deadline }}"
  delegate_to: "{{ item }}"
  loop: "{{ __drill_targets | map(attribute='name') | select('in', __drill_holders) }}"
  when: __drill_means == 'power'
  failed_when: false

- name: End the hold-down
  ansible.builtin.command: /usr/local/lib/ha-mail/vrrp-addresses failback
  delegate_to: "{{ item }}"
  loop: "{{ __drill_holders }}"
  register: __drill_failback
  changed_when: __drill_failback.stdout | default('') | length > 0
  failed_when: false
  ignore_unreachable: true
