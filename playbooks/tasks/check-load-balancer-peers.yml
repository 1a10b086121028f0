# For check-former-load-balancers.yml, which gives __former_unseen.
- name: Read the current configuration of keepalived
  ansible.builtin.slurp:
    src: /etc/keepalived/keepalived.conf
  register: __former_configuration
  failed_when: false # a new load balancer has none

- name: Check that every mail server that leaves the load balancers is part of this run
  ansible.builtin.assert:
    that: not __former_addresses | intersect(__former_peers)
    quiet: true
    fail_msg: >-
      {{ item }} has left the group loadbalancers, but is unreachable or outside --limit; expected it in this run,
      because it would otherwise take the VIPs too. Start it, and run mail.ha.site without --limit.
  loop: "{{ __former_unseen }}"
  vars:
    __former_addresses: ["{{ hostvars[item].mail_address }}", "{{ hostvars[item].mail_address6 | default('') }}"]
    __former_pattern: 'vrrp_instance {{ __vips[0].name | regex_escape }} [{][^{]*unicast_peer [{]([^}]*)'
    __former_peers: >-
      {{ (__former_configuration.content | default('') | b64decode | regex_findall(__former_pattern) | join).split() }}
