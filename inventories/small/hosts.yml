# A small site: two load balancers and three mailservers, which have the databases too, all of them freshly installed Debian 13 machines in one network.
# mail.ha.new_site and tools/new-site write such an inventory for five addresses.
all:
  children:
    site_a:
      hosts:
        lb1: {mail_address: 192.0.2.11}
        lb2: {mail_address: 192.0.2.12}
        mail1: {mail_address: 192.0.2.21}
        mail2: {mail_address: 192.0.2.22}
        mail3: {mail_address: 192.0.2.23}
    loadbalancers:
      hosts: {lb1: {}, lb2: {}}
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
