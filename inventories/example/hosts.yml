# Template of a site with everything. `tools/new-site inventories/<your site>` writes one of three or five machines.
# Copy this directory to inventories/<your site>, change names and addresses, then
#
#   ansible-playbook -i inventories/<your site> playbooks/check-inventory.yml     # says what is wrong, touches no host
#   ansible-playbook -i inventories/<your site> playbooks/site.yml
#
# All hosts are freshly installed Debian 13 machines which this control node reaches by ssh, as root or as a user who may
# sudo (ansible_user, ansible_become in group_vars/all/site.yml). This file holds addresses:
#   ansible_host    where ssh goes to: the management network
#   mail_address    the node's own address in the service network; VRRP, databases and mail between nodes use it
#   mail_address6   a further IPv6 address, where the site has both families; VRRP of IPv6 VIPs uses it, and outbound mail
#   mail_firewall_addresses   of a firewall, one in each zone (or uplink) where the pair holds an address, and one on the link between the two
# and, if you like, a place that fails as a whole (check-redundancy.yml takes it away on paper):
#   mail_rack       the rack, or whatever the node shares power, a switch or a virtualisation host with
#
# Host names are lower case letters, digits and hyphens, for they become host names and names in certificates.
all:
  children:
    # Every host is in exactly one site: a place that can fail as a whole.
    site_a:
      hosts:
        fw-a1: {ansible_host: 198.51.100.5, mail_firewall_addresses: {wan: 192.0.2.3, service: 203.0.113.5, sync: 10.255.255.1}, mail_rack: r1}
        fw-a2: {ansible_host: 198.51.100.6, mail_firewall_addresses: {wan: 192.0.2.4, service: 203.0.113.6, sync: 10.255.255.2}, mail_rack: r2}
        lb-a1: {ansible_host: 198.51.100.11, mail_address: 203.0.113.11, mail_address6: "2001:db8:a:1::11", mail_rack: r1}
        lb-a2: {ansible_host: 198.51.100.12, mail_address: 203.0.113.12, mail_address6: "2001:db8:a:1::12", mail_rack: r2}
        mail-a1: {ansible_host: 198.51.100.21, mail_address: 203.0.113.21, mail_address6: "2001:db8:a:1::21", mail_rack: r1}
        mail-a2: {ansible_host: 198.51.100.22, mail_address: 203.0.113.22, mail_address6: "2001:db8:a:1::22", mail_rack: r2}
        mail-a3: {ansible_host: 198.51.100.23, mail_address: 203.0.113.23, mail_address6: "2001:db8:a:1::23", mail_rack: r3}
        db-a1: {ansible_host: 198.51.100.31, mail_address: 203.0.113.31, mail_address6: "2001:db8:a:1::31", mail_rack: r1}
        db-a2: {ansible_host: 198.51.100.32, mail_address: 203.0.113.32, mail_address6: "2001:db8:a:1::32", mail_rack: r2}
        db-a3: {ansible_host: 198.51.100.33, mail_address: 203.0.113.33, mail_address6: "2001:db8:a:1::33", mail_rack: r3}
        ops-a1: {ansible_host: 198.51.100.41, mail_address: 203.0.113.41, mail_address6: "2001:db8:a:1::41", mail_rack: r3}

    # A second site is a cluster of its own, because seats and VIPs move by VRRP within one network. It gets its own
    # inventory, with other host names and addresses in site_b; one machine is enough. Both inventories share their
    # secrets and accounts, and describe both sites in mail_sites (group_vars/all/site.yml).
    # Its optional witness is in a third place. It is in no site and has no other role:
    # witnesses:
    #   hosts:
    #     witness1: {ansible_host: 192.0.2.209, mail_address: 192.0.2.209}

    # What a host does. A small site puts mailservers and databases on the same three machines: list them in both groups.
    # The pair before the mail cluster. Leave the group out where the site's firewall is somebody else's.
    firewalls:
      hosts: {fw-a1: {}, fw-a2: {}}
    # Two, each the master of one service VIP.
    loadbalancers:
      hosts: {lb-a1: {}, lb-a2: {}}
    # Three or more. Their order here decides which one prefers which seat: add new ones at the end.
    mailservers:
      hosts: {mail-a1: {}, mail-a2: {}, mail-a3: {}}
    # An odd number, three or five: etcd and PostgreSQL need a majority.
    databases:
      hosts: {db-a1: {}, db-a2: {}, db-a3: {}}
    # Two, in different racks, so that one can report the loss of the other. They may have other jobs too.
    monitors:
      hosts: {ops-a1: {}, db-a1: {}}
    backups:
      hosts: {ops-a1: {}}
