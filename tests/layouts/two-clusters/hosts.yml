# Two sites of three machines each, 30 ms apart, with Internet mail. The second one is in site_b/hosts.yml.
# Each site can lose any machine. The third one is only a database: six mail servers fill two cores without any user.
#   make lab LAYOUT=two-clusters
# What is the same as in the lab comes from there: lab/enter names inventories/lab/shared.yml first.
all:
  children:
    site_a:
      hosts:
        mail1: {ansible_host: "{{ lab_management_prefix }}.21", mail_address: "{{ lab_dmz_prefix }}.21"}
        mail2: {ansible_host: "{{ lab_management_prefix }}.22", mail_address: "{{ lab_dmz_prefix }}.22"}
        mail3: {ansible_host: "{{ lab_management_prefix }}.23", mail_address: "{{ lab_dmz_prefix }}.23"}
      vars:
        lab_routes: ["{{ lab_range }} via {{ lab_dmz_prefix }}.2"]
    loadbalancers:
      hosts: {mail1: {}, mail2: {}}
    mailservers:
      hosts: {mail1: {}, mail2: {}}
    databases:
      hosts: {mail1: {}, mail2: {}, mail3: {}}
    monitors:
      hosts: {mail2: {}, mail3: {}}
    lab_infrastructure:
      hosts:
        router1:
          ansible_host: "{{ lab_management_prefix }}.2"
          lab_dmz_address: "{{ lab_dmz_prefix }}.2"
          lab_wan_address: "{{ lab_wan_prefix }}.2"
          lab_addresses: ["{{ lab_rent1_prefix }}.2"]
          lab_forwards: true
        outside:
          ansible_host: "{{ lab_management_prefix }}.41"
          lab_wan_address: "{{ lab_wan_prefix }}.41"
          lab_routes: ["{{ lab_range }} via {{ lab_wan_prefix }}.2"]
