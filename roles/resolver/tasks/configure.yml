- name: Deploy the resolver
  mail.ha.deploy:
    # Only the program: the package dnsmasq would add a service that answers other hosts too.
    packages: "{{ resolver_packages }}"
    files:
      - {path: /etc/ha-mail/, template: resolver.conf.j2}
      - {path: /etc/systemd/system/, template: ha-mail-resolver.service.j2}
    units:
      - name: ha-mail-resolver.service
        restart_on: [/etc/ha-mail/resolver.conf, /etc/systemd/system/ha-mail-resolver.service]
