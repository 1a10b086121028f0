# Applies apply_role to one node of each kind first, and puts back the files of a node that stops carrying mail.
- name: Check the nodes before the change
  ansible.builtin.import_tasks: before.yml

- name: Choose the nodes that go first
  ansible.builtin.set_fact:
    __rollout_waves: "{{ __rollout_nodes | mail.ha.rollout_waves(__rollout_eligible, groups) }}"
    __rollout_down: >-
      {{ __rollout_working | length == 0
         and __rollout_nodes | map('extract', hostvars) | selectattr('__rollout_before.failures') | length > 0 }}
  vars:
    __rollout_nodes: >-
      {{ ansible_play_hosts | map('extract', hostvars)
         | selectattr('__site_configuration.enabled', 'contains', apply_role) | map(attribute='inventory_hostname') }}
    __rollout_working: "{{ __rollout_nodes | map('extract', hostvars) | selectattr('__rollout_before.works') }}"
    __rollout_changing: >-
      {{ __rollout_working | selectattr('__site_configuration.reconfigured', 'contains', apply_role) }}
    # Without a seat, a mail server's Dovecot opens no mailbox.
    __rollout_eligible: >-
      {{ __rollout_changing | sort(attribute='inventory_hostname') | sort(attribute='__rollout_had_seats', reverse=true)
         | map(attribute='inventory_hostname') }}
  run_once: true

- name: Show the order
  mail.ha.show:
    text: >-
      {{ 'WARNING: no node passes its check before the change, so ' ~ apply_role ~ ' goes to all at once, as a repair.'
         ~ ' On ' ~ inventory_hostname ~ ': ' ~ __rollout_before.failures | join('; ') if __rollout_down
         else 'Role ' ~ apply_role ~ ' goes to ' ~ __rollout_waves | map('join', ', ') | join(', then to ') ~ '.' }}
  run_once: true

- name: Apply the role in waves
  ansible.builtin.include_tasks: wave.yml
  loop: "{{ __rollout_waves }}"
  loop_control:
    loop_var: __rollout_wave
