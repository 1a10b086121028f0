DOCUMENTATION:
  name: spof_report
  short_description: Find every single point of failure in an inventory
  version_added: 0.2.0
  author: ha-mail
  description:
    - Works out what happens if each host, rack or site is lost, one after the other. For each loss it says which services are left and with which
      reserve, where VIPs and seats go, and what is left of etcd, PostgreSQL and the store.
    - Also names single things outside of the cluster (resolver, time server, firewall, provider, control node, key of the certificate authority).
    - Reads the inventory only. No host is contacted.
    - Fails if an accepted name does not exist in this inventory.
  positional: hostvars, facts
  options:
    _input:
      description: The groups of the inventory, with their hosts.
      type: dict
      required: true
    hostvars:
      description: The variables of all hosts, of which C(mail_rack) is read.
      type: dict
      required: true
    facts:
      description:
        - C(vips) and C(seats) with their C(holders); C(store) with C(engine); C(synchronous_standbys) (number of standbys that must
          confirm); C(nameservers); C(ntp_servers); C(uplinks) (number of the firewall pair's uplinks); C(own_authority) (bool);
          C(allow_all) (bool); C(accepted) (list of names).
      type: dict
      required: true

EXAMPLES: |
  report: "{{ groups | mail.ha.spof_report(hostvars, facts) }}"

RETURN:
  _value:
    description:
      - C(losses), C(single_points), the sentences C(warnings) and C(failures), C(text) for a terminal and C(picture) (Mermaid).
      - C(failures) lists losses that would end a service and were not accepted. Empty if the cluster is N+1.
    type: dict
