# The second site.   LAYOUT=two-clusters LAB_SITE=site_b lab/enter COMMAND
all:
  children:
    site_b:
      hosts:
        far1: {ansible_host: "{{ lab_management_prefix }}.61", mail_address: "{{ lab_rent1_prefix }}.61"}
        far2: {ansible_host: "{{ lab_management_prefix }}.62", mail_address: "{{ lab_rent1_prefix }}.62"}
        far3: {ansible_host: "{{ lab_management_prefix }}.63", mail_address: "{{ lab_rent1_prefix }}.63"}
      vars:
        lab_routes: ["{{ lab_range }} via {{ lab_rent1_prefix }}.2"]
    loadbalancers:
      hosts: {far1: {}, far2: {}}
    mailservers:
      hosts: {far1: {}, far2: {}}
    databases:
      hosts: {far1: {}, far2: {}, far3: {}}
    monitors:
      hosts: {far2: {}, far3: {}}
    lab_infrastructure:
      hosts:
        # The same machine as in ../hosts.yml: the clients of both sites run on it.
        outside:
          ansible_host: "{{ lab_management_prefix }}.41"
          lab_wan_address: "{{ lab_wan_prefix }}.41"
          lab_routes: ["{{ lab_range }} via {{ lab_wan_prefix }}.2"]
