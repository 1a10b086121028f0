# Runs on `node` and on the others of its kind, because a stopped upgrade may have left the node broken.
- name: Check the nodes before the upgrade
  ansible.builtin.import_tasks: before.yml

- name: Expect of the node what passes on any of them
  ansible.builtin.set_fact:
    __rollout_before: >-
      {{ __rollout_before | combine({'works': __rollout_all | selectattr('works') | length > 0,
                                     'passed': __rollout_all | map(attribute='passed') | flatten | unique}) }}
  vars:
    __rollout_all: >-
      {{ ansible_play_hosts | map('extract', hostvars) | selectattr('__rollout_before', 'defined')
         | selectattr('__is_mailserver', 'eq', __is_mailserver)
         | selectattr('__is_loadbalancer', 'eq', __is_loadbalancer) | map(attribute='__rollout_before') }}
  when: inventory_hostname == node

- name: Warn that the node will not be checked
  mail.ha.show:
    text: >-
      WARNING: no node passes its check before the upgrade, so {{ node }} will not be checked with a message
      afterwards: {{ __rollout_before.failures | join('; ') }}
  when: inventory_hostname == node and not __rollout_before.works
