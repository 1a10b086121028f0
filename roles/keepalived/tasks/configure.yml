# keepalived ignores a tracked file that is missing when it starts. At boot the unit creates it in the same way.
- name: Create the weight file that keepalived follows
  ansible.builtin.command:
    cmd: /usr/local/lib/ha-mail/maintenance sync
    creates: /run/ha-mail/vrrp-weight

# First, because keepalived ignores a tracked file whose directory is missing when it reloads.
- name: Deploy the checker whose results keepalived tracks
  mail.ha.deploy:
    users:
      - {name: keepalived_script, home: /nonexistent, shell: /usr/sbin/nologin}
    programs: [vrrp-checker]
    files:
      - {path: /etc/ha-mail, state: directory}
      - {path: /etc/ha-mail/, template: vrrp-checker.json.j2}
      - {path: /etc/systemd/system/, src: ha-mail-vrrp-checker.service}
    units:
      - name: ha-mail-vrrp-checker.service
        restart_on:
          - /etc/ha-mail/vrrp-checker.json
          - /etc/systemd/system/ha-mail-vrrp-checker.service
          - /usr/local/lib/ha-mail/vrrp-checker

- name: Deploy keepalived
  mail.ha.deploy:
    packages: "{{ keepalived_packages }}"
    programs: [vrrp-fence, vrrp-addresses]
    files:
      - {path: [/usr/local/lib/ha-mail, /etc/systemd/system/keepalived.service.d], state: directory}
      - {path: /usr/local/lib/ha-mail/, src: [vrrp-check, vrrp-notify], mode: '0755'}
      - {path: /etc/systemd/system/keepalived.service.d/, src: override.conf}
      - {path: /etc/keepalived/, template: keepalived.conf.j2, validate: keepalived --config-test --use-file %s}
    units:
      # A reload keeps the addresses, so all hosts may do it at once. It also restarts the readers of the two FIFOs.
      - name: keepalived.service
        state: unmanaged
        reload_on:
          - /etc/keepalived/keepalived.conf
          - /usr/local/lib/ha-mail/vrrp-fence
          - /usr/local/lib/ha-mail/vrrp-notify
    probes:
      - test -e /run/ha-mail/vrrp-weight
      - "{{ 'true' if keepalived_interface or keepalived_planned_interface else __keepalived_interface_probe }}"

# After all reloads: until its peers know it, a new host hears no adverts, and takes addresses that they still hold.
- name: Start keepalived
  mail.ha.deploy:
    units:
      - {name: keepalived.service}
