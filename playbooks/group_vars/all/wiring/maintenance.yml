# Those that have the role node_agent (site.yml).
maintenance_enter_switched: "{{ (__loadbalancers + __mailservers + __databases) | map(attribute='name') | unique | list }}"
maintenance_enter_loadbalancers: "{{ __loadbalancers | map(attribute='name') | list }}"
maintenance_enter_mailservers: "{{ __mailservers | map(attribute='name') | list }}"
maintenance_exit_switched: "{{ maintenance_enter_switched }}"
maintenance_enter_floating: "{{ __floating | length > 0 }}"
# Of a second site that is one machine; otherwise empty.
__only_machine: "{{ maintenance_enter_switched | first if __two_sites and maintenance_enter_switched | length == 1 else '' }}"
