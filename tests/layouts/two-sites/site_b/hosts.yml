# The second site, on one machine.   LAYOUT=two-sites LAB_SITE=site_b lab/enter COMMAND
all:
  children:
    site_b:
      hosts:
        far1:
          ansible_host: "{{ lab_management_prefix }}.61"
          mail_address: "{{ lab_rent1_prefix }}.61"
          lab_routes: ["{{ lab_range }} via {{ lab_rent1_prefix }}.2"]
          # It serves the same load as the three machines of site_a, so it gets as much CPU time as they do together.
          __lab_cpu_weight: 3
    loadbalancers:
      hosts: {far1: {}}
    mailservers:
      hosts: {far1: {}}
    databases:
      hosts: {far1: {}}
    monitors:
      hosts: {far1: {}}
    lab_infrastructure:
      hosts:
        # The same machine as in ../hosts.yml: the clients of both sites run on it.
        outside:
          ansible_host: "{{ lab_management_prefix }}.41"
          lab_wan_address: "{{ lab_wan_prefix }}.41"
          lab_routes: ["{{ lab_range }} via {{ lab_wan_prefix }}.2"]
