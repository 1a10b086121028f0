# What this layout has of its own; read after the group_vars of inventories/lab.
lab_rent1_prefix: "10.{{ lab_octet }}.11"
lab_rent2_prefix: "10.{{ lab_octet }}.12"
lab_rent3_prefix: "10.{{ lab_octet }}.13"
lab_networks: [management, wan, rent1, rent2, rent3]

# The lab's service network, with its seats, exists only inside the machines.
mail_overlay_network: "{{ lab_dmz_prefix }}.0/24"
mail_service_vips: []
mail_firewall: {zones: []}
mail_nameservers: []
mail_admin_networks: [0.0.0.0/0]
# wireguard-go needs a whole CPU for about 100 Mbit/s, and all nodes share two.
overlay_database_mbit: 20
