# What site_a has of its own; read after the group_vars of inventories/lab.
mail_service_vips: >-
  {{ [lab_dmz_prefix ~ '.101', lab_dmz_prefix ~ '.102'] | mail.ha.vips_at(groups['loadbalancers']) }}
