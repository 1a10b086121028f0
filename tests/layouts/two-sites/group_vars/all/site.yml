# What site_a has of its own; read after the group_vars of inventories/lab.
mail_networks:
  - {name: management, cidr: "{{ lab_management_prefix }}.0/24"}
  - {name: dmz, cidr: "{{ lab_dmz_prefix }}.0/24"}
  - {name: witness, cidr: "{{ lab_rent2_prefix }}.0/24"}
mail_service_vips: >-
  {{ [lab_dmz_prefix ~ '.101', lab_dmz_prefix ~ '.102'] | mail.ha.vips_at(groups['loadbalancers']) }}
