# Three rented Debian 13 machines without a common network. Each is load balancer, mail server and database.
# mail.ha.new_site and tools/new-site write such an inventory for three addresses and no free ones.
# mail_public_address is the machine's address at the hoster, and mail_address its address in the overlay network.
# Behind 1:1 NAT, add mail_bind_address: the address that the machine's interface has.
all:
  children:
    site_a:
      hosts:
        mail1: {mail_public_address: 192.0.2.21, mail_address: 10.250.0.11}
        mail2: {mail_public_address: 198.51.100.22, mail_address: 10.250.0.12}
        mail3: {mail_public_address: 203.0.113.23, mail_address: 10.250.0.13}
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
