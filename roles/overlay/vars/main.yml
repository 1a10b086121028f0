__overlay_settings:
  own: "{{ overlay_members | selectattr('name', 'equalto', inventory_hostname) | first }}"
  peers: "{{ overlay_members | rejectattr('name', 'equalto', inventory_hostname) }}"
  database_mbit: "{{ overlay_database_mbit | int }}"
  database_port: "{{ overlay_database_port | int }}"
  path_mtu: "{{ overlay_path_mtu | int }}"
  vxlan_port: "{{ overlay_vxlan_port | int }}"
  wireguard_port: "{{ overlay_wireguard_port | int }}"
