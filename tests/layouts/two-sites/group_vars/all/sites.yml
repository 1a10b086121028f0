# What both inventories have in common; site_b links to this file. In the environment:
#   SITES=1        site_a is a single site, as before add-site.yml
#   WITNESS=1      witness1 is the witness
#   MONITORING=0   no monitoring, which leaves more CPU time for faults under load
#   FENCE_COMMAND  the fence_command of site_b
mail_sites: "{{ __lab_sites if __lab_paired else [] }}"
mail_witness: "{{ __lab_witness if __lab_paired and lookup('ansible.builtin.env', 'WITNESS') == '1' else {} }}"
mail_site_dns: "{{ __lab_site_dns if __lab_paired else {} }}"
mail_archive:
  enabled: true
  host: ops1
  address: "{{ lab_dmz_prefix }}.31"
  second_copy: {location: "archive@{{ lab_management_prefix }}.41:/"}
mail_site_bandwidth_mbit: 48
mail_secrets_dir: "{{ __lab_layout }}/secrets/{{ lab_name }}"
mail_monitoring: "{{ lookup('ansible.builtin.env', 'MONITORING') != '0' }}"
mail_firewall: {zones: []}

# site_a is in the network dmz, site_b in rent1, and the witness in rent2.
lab_rent1_prefix: "10.{{ lab_octet }}.11"
lab_rent2_prefix: "10.{{ lab_octet }}.12"
lab_networks: [management, dmz, wan, rent1, rent2]

__lab_paired: "{{ lookup('ansible.builtin.env', 'SITES') != '1' }}"
__lab_layout: >-
  {{ ansible_inventory_sources | select('search', '/two-sites/') | last | regex_replace('^(.*/two-sites)/.*', '\1') }}
__lab_shared_inventory: "{{ __lab_layout | dirname | dirname | dirname }}/inventories/lab/shared.yml"
# The containers of both inventories.
__lab_size: 8
__lab_sites:
  - name: site_a
    inventory: ["{{ __lab_shared_inventory }}", "{{ __lab_layout }}/hosts.yml"]
    mailservers: &site_a_nodes
      mail1: "{{ lab_dmz_prefix }}.21"
      mail2: "{{ lab_dmz_prefix }}.22"
      mail3: "{{ lab_dmz_prefix }}.23"
    databases: *site_a_nodes
    client_addresses: ["{{ lab_dmz_prefix }}.101", "{{ lab_dmz_prefix }}.102"]
    seats:
      seat01: "{{ lab_dmz_prefix }}.201"
      seat02: "{{ lab_dmz_prefix }}.202"
      seat03: "{{ lab_dmz_prefix }}.203"
      seat04: "{{ lab_dmz_prefix }}.204"
      seat05: "{{ lab_dmz_prefix }}.205"
      seat06: "{{ lab_dmz_prefix }}.206"
      seat07: "{{ lab_dmz_prefix }}.207"
      seat08: "{{ lab_dmz_prefix }}.208"
      seat09: "{{ lab_dmz_prefix }}.209"
      seat10: "{{ lab_dmz_prefix }}.210"
      seat11: "{{ lab_dmz_prefix }}.211"
      seat12: "{{ lab_dmz_prefix }}.212"
  - name: site_b
    inventory: ["{{ __lab_shared_inventory }}", "{{ __lab_layout }}/site_b/hosts.yml"]
    mailservers: &site_b_nodes
      far1: "{{ lab_rent1_prefix }}.61"
    databases: *site_b_nodes
    fence_command: "{{ lookup('ansible.builtin.env', 'FENCE_COMMAND') }}"
    client_addresses: ["{{ lab_rent1_prefix }}.101"]
    seats:
      seat01: "{{ lab_rent1_prefix }}.201"
      seat02: "{{ lab_rent1_prefix }}.202"
      seat03: "{{ lab_rent1_prefix }}.203"
      seat04: "{{ lab_rent1_prefix }}.204"
      seat05: "{{ lab_rent1_prefix }}.205"
      seat06: "{{ lab_rent1_prefix }}.206"
      seat07: "{{ lab_rent1_prefix }}.207"
      seat08: "{{ lab_rent1_prefix }}.208"
      seat09: "{{ lab_rent1_prefix }}.209"
      seat10: "{{ lab_rent1_prefix }}.210"
      seat11: "{{ lab_rent1_prefix }}.211"
      seat12: "{{ lab_rent1_prefix }}.212"
__lab_witness: {name: witness1, address: "{{ lab_rent2_prefix }}.71"}
# Knot on `outside`.
__lab_site_dns:
  server: "{{ lab_wan_prefix }}.41"
  port: 5353
  zone: ha.test
  key_name: sites
  key_algorithm: hmac-sha256
  # lab-up.yml generates it. Until then a placeholder, so that checking the inventory creates no file.
  key_secret: >-
    {{ (lookup('mail.ha.secret', __lab_site_dns_key_file) if __lab_site_dns_key_file is file
        else 'lab-up.yml has not made a key yet') | b64encode }}
  ttl: 60
__lab_site_dns_key_file: "{{ mail_secrets_dir }}/lab_dns_key"
