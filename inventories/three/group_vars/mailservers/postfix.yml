# Other servers compare the HELO name with the PTR record of the address from which mail leaves. If a router gives all
# nodes the address of the service, use "{{ mail_service_name }}".
postfix_helo_name: "{{ inventory_hostname }}-out.{{ mail_service_name }}"
