- name: Try and deploy the configuration of Unbound
  mail.ha.deploy:
    packages: "{{ unbound_packages }}"
    files:
      - {path: /etc/unbound/, template: ha-mail.conf.j2, validate: /usr/local/lib/ha-mail/unbound-setup try %s}
    # The next task starts them, because the port has to change hands.
    units:
      - name: unbound.service
        state: unmanaged
        restart_on:
          - /etc/unbound/ha-mail.conf
          - /etc/systemd/system/unbound.service.d/ha-mail.conf
          - /usr/share/dns/root.key
      - name: ha-mail-unbound-watchdog.service
        state: unmanaged
        restart_on: [/usr/local/lib/ha-mail/unbound-watchdog, /etc/systemd/system/ha-mail-unbound-watchdog.service]
    probes:
      - pending=$(/usr/local/lib/ha-mail/unbound-setup preview) && test -z "$pending"

- name: Make Unbound the node's only name server
  ansible.builtin.command: /usr/local/lib/ha-mail/unbound-setup {{ 'preview' if ansible_check_mode else 'on' }}
  register: __unbound_switch
  changed_when: __unbound_switch.stdout == 'changed'
  check_mode: false
  when: not ansible_check_mode or __unbound_units is not changed
