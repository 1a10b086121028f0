# The layout three with Internet mail, which makes it what a new site gets by default. `make test` builds it.
#   make lab LAYOUT=internet
# What is the same as in the lab comes from there: lab/enter names inventories/lab/shared.yml first.
all:
  vars: {mail_monitoring: true, mail_internet: true}
  children:
    site_a:
      hosts:
        mail1: {ansible_host: "{{ lab_management_prefix }}.21", mail_address: "{{ lab_dmz_prefix }}.21"}
        mail2: {ansible_host: "{{ lab_management_prefix }}.22", mail_address: "{{ lab_dmz_prefix }}.22"}
        mail3: {ansible_host: "{{ lab_management_prefix }}.23", mail_address: "{{ lab_dmz_prefix }}.23"}
    loadbalancers:
      hosts: {mail1: {}, mail2: {}, mail3: {}}
    mailservers:
      hosts: {mail1: {}, mail2: {}, mail3: {}}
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
          lab_forwards: true
        outside: {ansible_host: "{{ lab_management_prefix }}.41", lab_wan_address: "{{ lab_wan_prefix }}.41"}
