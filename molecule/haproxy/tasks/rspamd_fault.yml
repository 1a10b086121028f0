- name: Watch a load balancer during the fault
  vars:
    __verify_haproxy_down: >-
      {{ __verify_haproxy_seen.servers | selectattr('name', 'equalto', inventory_hostname) | rejectattr('usable')
         | selectattr('tracks') | map(attribute='backend') | list }}
  block:
    - name: Inject the fault
      ansible.builtin.command: "{{ __verify_haproxy_fault.inject }}"
      changed_when: true

    - name: Expect the node to leave the services of Postfix, and no others
      mail.ha.haproxy_info:
      delegate_to: "{{ groups['loadbalancers'][0] }}"
      register: __verify_haproxy_seen
      until: __verify_haproxy_down == __services | selectattr('daemon', 'equalto', 'postfix') | map(attribute='name')
      retries: 4
      delay: 1
  always:
    - name: Repair the fault
      ansible.builtin.command: "{{ __verify_haproxy_fault.repair }}"
      changed_when: true

    - name: Expect the node to return
      mail.ha.haproxy_info:
      delegate_to: "{{ groups['loadbalancers'][0] }}"
      register: __verify_haproxy_seen
      until: __verify_haproxy_down == []
      retries: 60
      delay: 1
