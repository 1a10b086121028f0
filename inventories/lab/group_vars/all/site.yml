# Facts of this site. What they mean: inventories/example/group_vars/all/site.yml.
mail_service_name: mail.ha.test
mail_internal_domain: nodes.ha.test
# By the inventory's path, not inventory_dir, which is another one for localhost.
mail_secrets_dir: "{{ ansible_inventory_sources | last | regex_replace('(/files)?/[^/]+[.]yml$', '') }}/secrets/{{ lab_name }}"
mail_networks:
  - {name: management, cidr: "{{ lab_management_prefix }}.0/24"}
  - {name: dmz, cidr: "{{ lab_dmz_prefix }}.0/24"}
mail_admin_networks: ["{{ lab_management_prefix }}.0/24"]
mail_firewall:
  sync_interface: sync0
  zones:
    - {name: wan, internet: true, interface: wan0, vrid: 11, virtual: ["{{ lab_wan_prefix }}.2/24"], neighbours: ["{{ lab_wan_prefix }}.41"]}
    - name: dmz
      networks: ["{{ lab_dmz_prefix }}.0/24"]
      interface: dmz0
      vrid: 12
      virtual: ["{{ lab_dmz_prefix }}.2/24"]
      neighbours: ["{{ lab_dmz_prefix }}.11", "{{ lab_dmz_prefix }}.12"]
  rules:
    # `outside` stands for the whole Internet, under one address.
    - name: mail for the clients of the lab
      from: ["{{ lab_wan_prefix }}.41"]
      to: "{{ mail_service_vips | map(attribute='address') | list }}"
      ports: ["{{ mail_ports.smtp }}", "{{ mail_ports.submissions }}", "{{ mail_ports.submission }}", "{{ mail_ports.imaps }}"]
    - {name: names, from: [dmz], to: [any], protocol: udp, ports: ["53"]}
    - {name: large answers about names, from: [dmz], to: [any], ports: ["53"]}
  nat:
    # Whatever sends mail is the service to others, as its names and reverse names say.
    - {name: mail leaves as the service, from: dmz, to: wan, protocol: tcp, ports: ["25"], address: "{{ mail_service_vips[0].address }}"}
mail_firewall_platform: linux
mail_firewall_version: "13"
mail_firewall_known_hosts: "{{ mail_secrets_dir }}/known_hosts"
mail_service_vips:
  - {name: vip1, address: "{{ lab_dmz_prefix }}.101", vrid: 51, prefers: lb1}
  - {name: vip2, address: "{{ lab_dmz_prefix }}.102", vrid: 52, prefers: lb2}
mail_seats:
  - {name: seat01, address: "{{ lab_dmz_prefix }}.201", vrid: 101}
  - {name: seat02, address: "{{ lab_dmz_prefix }}.202", vrid: 102}
  - {name: seat03, address: "{{ lab_dmz_prefix }}.203", vrid: 103}
  - {name: seat04, address: "{{ lab_dmz_prefix }}.204", vrid: 104}
  - {name: seat05, address: "{{ lab_dmz_prefix }}.205", vrid: 105}
  - {name: seat06, address: "{{ lab_dmz_prefix }}.206", vrid: 106}
  - {name: seat07, address: "{{ lab_dmz_prefix }}.207", vrid: 107}
  - {name: seat08, address: "{{ lab_dmz_prefix }}.208", vrid: 108}
  - {name: seat09, address: "{{ lab_dmz_prefix }}.209", vrid: 109}
  - {name: seat10, address: "{{ lab_dmz_prefix }}.210", vrid: 110}
  - {name: seat11, address: "{{ lab_dmz_prefix }}.211", vrid: 111}
  - {name: seat12, address: "{{ lab_dmz_prefix }}.212", vrid: 112}
mail_nameservers: ["{{ lab_wan_prefix }}.41"]
mail_ntp_servers: []
# Each mailbox lies on the disks of two mailservers. Another way: tests/layouts/shared.
mail_store_strategy: replicated
# `make scale` has 2,000 clients.
mail_expected_accounts: 1000
# The defaults, said once more, and a copy of all accepted mail: what the drills measure here is compared with what an inventory asks for.
mail_objectives:
  rto: {smtp: 3, submission: 3, imap: 5, directory_write: 30, site: 900}
  rpo: {queue: 0, mailbox: 0, directory: 0, site: returns_with_site}
# One machine and one network carry the whole lab; `outside` plays the only resolver. The racks of hosts.yml may go, one at a time.
mail_accepted_single_points: [site_a, dns]
# `outside` appends each notification to its /var/log/alerts.jsonl.
mail_alert_receivers:
  - {name: on-call, type: webhook, levels: [page, ticket, note], url: "http://{{ lab_management_prefix }}.41:8099/"}
mail_alert_heartbeat_url: "http://{{ lab_management_prefix }}.41:8099/"
