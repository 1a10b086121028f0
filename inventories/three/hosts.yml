# Three freshly installed Debian 13 machines in one LAN. Each is load balancer, mail server and database.
# mail.ha.new_site and tools/new-site write such an inventory for three addresses.
all:
  children:
    site_a:
      hosts:
        mail1: {mail_address: 192.0.2.21}
        mail2: {mail_address: 192.0.2.22}
        mail3: {mail_address: 192.0.2.23}
    loadbalancers:
      hosts: {mail1: {}, mail2: {}, mail3: {}}
    mailservers:
      hosts: {mail1: {}, mail2: {}, mail3: {}}
    databases:
      hosts: {mail1: {}, mail2: {}, mail3: {}}
    # Two, so that one can report the loss of the other.
    monitors:
      hosts: {mail2: {}, mail3: {}}
    # Optional. They are listed so that Ansible does not warn of unknown groups.
    firewalls: {}
    backups: {}
