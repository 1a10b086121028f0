# One node at a time, so that the Sentinels keep their quorum.
- name: Restart valkey
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: restarted
  loop: "{{ __valkey_deployed.units | dict2items | selectattr('value', 'contains', 'restart') | map(attribute='key') }}"
  throttle: 1
  when: not ansible_check_mode
