# What both inventories have in common; site_b links to this file.
# There is no mail_site_dns, because the lab's signed root takes no updates: after a switch, the tests move the name.
mail_sites: "{{ __lab_sites }}"
mail_internet: true
# Six nodes leave no CPU time for it.
mail_monitoring: false
# The lab's, but two mail servers cannot promise a copy of each message while one of them is down.
mail_objectives:
  rto: {smtp: 3, submission: 3, imap: 5, directory_write: 30, site: 900}
  rpo: {queue: 3600, mailbox: 5, directory: 0, site: returns_with_site}
mail_secrets_dir: "{{ __lab_layout }}/secrets/{{ lab_name }}"
mail_firewall: {zones: []}

# site_a is in the network dmz, and site_b in rent1.
lab_rent1_prefix: "10.{{ lab_octet }}.11"
lab_networks: [management, dmz, wan, rent1]

__lab_layout: >-
  {{ ansible_inventory_sources | select('search', '/two-clusters/') | last
     | regex_replace('^(.*/two-clusters)/.*', '\1') }}
__lab_shared_inventory: "{{ __lab_layout | dirname | dirname | dirname }}/inventories/lab/shared.yml"
# The containers of both inventories.
__lab_size: 8
__lab_seat_names: [seat01, seat02, seat03, seat04, seat05, seat06, seat07, seat08, seat09, seat10, seat11, seat12]
__lab_sites:
  - name: site_a
    inventory: ["{{ __lab_shared_inventory }}", "{{ __lab_layout }}/hosts.yml"]
    mx_name: mx-a.ha.test
    mailservers:
      mail1: "{{ lab_dmz_prefix }}.21"
      mail2: "{{ lab_dmz_prefix }}.22"
    databases:
      mail1: "{{ lab_dmz_prefix }}.21"
      mail2: "{{ lab_dmz_prefix }}.22"
      mail3: "{{ lab_dmz_prefix }}.23"
    client_addresses: ["{{ lab_dmz_prefix }}.101", "{{ lab_dmz_prefix }}.102"]
    outgoing_addresses: ["{{ lab_dmz_prefix }}.21", "{{ lab_dmz_prefix }}.22"]
    seats: "{{ dict(__lab_seat_names | zip([lab_dmz_prefix] | product(range(201, 213)) | map('join', '.'))) }}"
  - name: site_b
    inventory: ["{{ __lab_shared_inventory }}", "{{ __lab_layout }}/site_b/hosts.yml"]
    mx_name: mx-b.ha.test
    mailservers:
      far1: "{{ lab_rent1_prefix }}.61"
      far2: "{{ lab_rent1_prefix }}.62"
    databases:
      far1: "{{ lab_rent1_prefix }}.61"
      far2: "{{ lab_rent1_prefix }}.62"
      far3: "{{ lab_rent1_prefix }}.63"
    client_addresses: ["{{ lab_rent1_prefix }}.101", "{{ lab_rent1_prefix }}.102"]
    outgoing_addresses: ["{{ lab_rent1_prefix }}.61", "{{ lab_rent1_prefix }}.62"]
    seats: "{{ dict(__lab_seat_names | zip([lab_rent1_prefix] | product(range(201, 213)) | map('join', '.'))) }}"
