- name: A name server that is dead delays no answer
  hosts: loadbalancers[0]
  gather_facts: true
  tasks:
    - name: Put one that never answers beside the site's own
      ansible.builtin.include_role:
        name: resolver
      vars:
        # An unused address of the lab. Any other one, even of RFC 5737, would be reached by the default route.
        resolver_servers: "{{ [lab_dmz_prefix ~ '.250'] + mail_nameservers }}"

    - name: Ask for names that nobody has asked for yet
      ansible.builtin.command:
        argv:
          - python3
          - -c
          - "import socket, time; begun = time.monotonic(); socket.getaddrinfo('mx.{{ lab_foreign_domain }}', 25); print(time.monotonic() - begun)"
      register: __verify_resolver
      changed_when: false
      failed_when: __verify_resolver.rc != 0 or __verify_resolver.stdout | float > 0.5

    - name: Ask the programs of the node whom they ask
      ansible.builtin.command: grep -m1 ^nameserver /etc/resolv.conf
      register: __verify_resolver
      changed_when: false
      failed_when: __verify_resolver.stdout != 'nameserver 127.0.0.1'

    - name: Put it back
      ansible.builtin.include_role:
        name: resolver

- name: Without it names are looked up all the same
  hosts: loadbalancers[0]
  gather_facts: false
  tasks:
    - name: Stop it
      ansible.builtin.systemd_service:
        name: ha-mail-resolver.service
        state: stopped

    - name: Ask for a name
      ansible.builtin.command: getent ahosts mx.{{ lab_foreign_domain }}
      changed_when: false

    - name: Start it
      ansible.builtin.systemd_service:
        name: ha-mail-resolver.service
        state: started
