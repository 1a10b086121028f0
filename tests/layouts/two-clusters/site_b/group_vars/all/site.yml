# What site_b has of its own; read after the group_vars of inventories/lab.
mail_accepted_single_points: [site_b, dns]
mail_networks:
  - {name: management, cidr: "{{ lab_management_prefix }}.0/24"}
  - {name: dmz, cidr: "{{ lab_rent1_prefix }}.0/24"}
mail_service_vips: >-
  {{ [lab_rent1_prefix ~ '.101', lab_rent1_prefix ~ '.102'] | mail.ha.vips_at(groups['loadbalancers']) }}
mail_seats:
  - {name: seat01, address: "{{ lab_rent1_prefix }}.201", vrid: 101}
  - {name: seat02, address: "{{ lab_rent1_prefix }}.202", vrid: 102}
  - {name: seat03, address: "{{ lab_rent1_prefix }}.203", vrid: 103}
  - {name: seat04, address: "{{ lab_rent1_prefix }}.204", vrid: 104}
  - {name: seat05, address: "{{ lab_rent1_prefix }}.205", vrid: 105}
  - {name: seat06, address: "{{ lab_rent1_prefix }}.206", vrid: 106}
  - {name: seat07, address: "{{ lab_rent1_prefix }}.207", vrid: 107}
  - {name: seat08, address: "{{ lab_rent1_prefix }}.208", vrid: 108}
  - {name: seat09, address: "{{ lab_rent1_prefix }}.209", vrid: 109}
  - {name: seat10, address: "{{ lab_rent1_prefix }}.210", vrid: 110}
  - {name: seat11, address: "{{ lab_rent1_prefix }}.211", vrid: 111}
  - {name: seat12, address: "{{ lab_rent1_prefix }}.212", vrid: 112}
