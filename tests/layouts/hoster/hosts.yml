# Three rented machines with stock Debian, each in its own subnet, behind a router that drops VRRP.
#   make lab LAYOUT=hoster
# What is the same as in the lab comes from there: lab/enter names inventories/lab/shared.yml first.
all:
  children:
    site_a:
      hosts:
        mail1:
          ansible_host: "{{ lab_management_prefix }}.21"
          mail_public_address: "{{ lab_rent1_prefix }}.21"
          mail_address: "{{ lab_dmz_prefix }}.21"
          lab_stock: installer
        mail2:
          ansible_host: "{{ lab_management_prefix }}.22"
          mail_public_address: "{{ lab_rent2_prefix }}.22"
          mail_address: "{{ lab_dmz_prefix }}.22"
          lab_stock: cloud
        mail3:
          ansible_host: "{{ lab_management_prefix }}.23"
          mail_public_address: "{{ lab_rent3_prefix }}.23"
          mail_address: "{{ lab_dmz_prefix }}.23"
          lab_stock: cloud
      vars:
        lab_routes: ["{{ lab_range }} via {{ mail_public_address | regex_replace('[0-9]+$', '2') }}"]
    loadbalancers:
      hosts: {mail1: {}, mail2: {}, mail3: {}}
    mailservers:
      hosts: {mail1: {}, mail2: {}, mail3: {}}
    databases:
      hosts: {mail1: {}, mail2: {}, mail3: {}}
    lab_infrastructure:
      hosts:
        router1:
          ansible_host: "{{ lab_management_prefix }}.2"
          lab_wan_address: "{{ lab_wan_prefix }}.2"
          lab_addresses: ["{{ lab_rent1_prefix }}.2", "{{ lab_rent2_prefix }}.2", "{{ lab_rent3_prefix }}.2"]
          lab_forwards: true
          lab_drops_vrrp: true
        outside:
          ansible_host: "{{ lab_management_prefix }}.41"
          lab_wan_address: "{{ lab_wan_prefix }}.41"
          lab_routes: ["{{ lab_range }} via {{ lab_wan_prefix }}.2"]
