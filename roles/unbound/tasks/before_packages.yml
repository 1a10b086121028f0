# Before the package, so that Unbound never starts with Debian's configuration.
- name: Deploy or remove the units and programs of Unbound
  mail.ha.deploy:
    state: "{{ __unbound_state | default('present') }}"
    removes: /usr/local/lib/ha-mail/unbound-setup
    programs: [check-unbound, unbound-setup, unbound-watchdog]
    files:
      - {path: /etc/systemd/system/, src: [unbound.socket, ha-mail-unbound-watchdog.service]}
      - {path: /etc/systemd/system/unbound.service.d/, src: ha-mail.conf}
      # Where resolvconf is installed, the package's hook would replace the forwarders after every start and DHCP lease.
      - path: /etc/default/unbound
        content: |
          # Written by role unbound.
          RESOLVCONF=false
          USE_RESOLVCONF_FORWARDS=false
      - {path: /etc/unbound/ha-mail.conf, state: absent, when: "{{ __unbound_state is defined }}"}
  register: __unbound_units
