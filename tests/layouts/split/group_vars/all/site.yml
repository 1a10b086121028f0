# What this layout has of its own; read after the group_vars of inventories/lab.
# The lab's own unique local prefix (RFC 4193): "mail" and its octet after fd.
lab_prefix6: "fd6d:6169:6c{{ '%02x' | format(lab_octet) }}"
lab_range6: "{{ lab_prefix6 }}::/48"
lab_dmz_prefix6: "{{ lab_prefix6 }}:1"
lab_wan_prefix6: "{{ lab_prefix6 }}:2"
# A directory of the control host, mounted into all mailservers.
lab_store: "{{ playbook_dir }}/../.cache/lab-store/{{ lab_name }}"
mail_store_strategy: shared
# The default. The lab's `queue: 0` needs three mail servers.
mail_objectives: {rpo: {queue: returns_with_machine}}

mail_networks:
  - {name: management, cidr: "{{ lab_management_prefix }}.0/24"}
  - {name: dmz, cidr: "{{ lab_dmz_prefix }}.0/24"}
  - {name: dmz, cidr: "{{ lab_dmz_prefix6 }}::/64"}
mail_service_vips:
  - {name: vip1, address: "{{ lab_dmz_prefix }}.101", vrid: 51, prefers: lb1}
  - {name: vip2, address: "{{ lab_dmz_prefix }}.102", vrid: 52, prefers: lb2}
  - {name: vip1-v6, address: "{{ lab_dmz_prefix6 }}::101", vrid: 53, prefers: lb1}
  - {name: vip2-v6, address: "{{ lab_dmz_prefix6 }}::102", vrid: 54, prefers: lb2}
