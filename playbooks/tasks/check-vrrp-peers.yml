- name: Refuse to drop a VRRP peer that was not retired
  ansible.builtin.import_tasks: check-former-load-balancers.yml
  when: __is_loadbalancer and __vips | length > 0

# A mail server that has failed above keeps its old peers, so a seat would have two holders.
- name: Check that all mail servers get the new seat placement
  ansible.builtin.assert:
    that: __site_dropped | length == 0
    fail_msg: >-
      {{ __site_dropped | join(', ') }} failed earlier in this run, expected all mail servers while the seat
      placement changes. keepalived was not changed on any mail server. Fix that failure, then run mail.ha.site.
    quiet: true
  vars:
    __site_dropped: "{{ __seat_mailservers | difference(ansible_play_hosts) }}"
  when: __replicator_plan.moves | default({}) | length > 0
