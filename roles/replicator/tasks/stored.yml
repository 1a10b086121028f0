# Reads the placement from all mailservers, also from those that the play leaves out, and sets for all its hosts:
#   __replicator_reports   what each mailserver has stored (mail.ha.seat_placement_info)
#   __replicator_stored    the newest placement among them, from which the wiring derives the holders
# A node that cannot be read does not fail here: every other one has the placement too.
- name: Read the stored placement of the seats
  mail.ha.seat_placement_info:
    root: "{{ __replicator_root | default('') }}"
  register: __replicator_report
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false # it would end the play although that is ignored
  when: inventory_hostname in replicator_members | map(attribute='name')

- name: Read it on the mailservers outside this run
  mail.ha.seat_placement_info:
    root: "{{ hostvars[item].__replicator_root | default('') }}"
  delegate_to: "{{ item }}"
  loop: "{{ replicator_members | map(attribute='name') | reject('in', ansible_play_hosts) | list }}"
  register: __replicator_delegated
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  when: inventory_hostname == ansible_play_hosts[0] # run_once would make an unreachable node fatal

- name: Choose the newest placement
  ansible.builtin.set_fact:
    __replicator_reports: "{{ __replicator_found }}"
    __replicator_stored: "{{ __replicator_found | mail.ha.stored_placement }}"
  run_once: true
  vars:
    __replicator_inside: "{{ replicator_members | map(attribute='name') | select('in', ansible_play_hosts) | list }}"
    __replicator_outside: "{{ hostvars[ansible_play_hosts[0]].__replicator_delegated.results | default([]) }}"
    __replicator_found: >-
      {{ dict(__replicator_inside | zip(__replicator_inside | map('extract', hostvars, '__replicator_report')))
         | combine(dict(__replicator_outside | map(attribute='item') | zip(__replicator_outside))) }}
