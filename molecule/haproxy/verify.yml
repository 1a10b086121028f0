- name: Check that every service is offered on every VIP and uses all mailservers
  hosts: loadbalancers
  gather_facts: false
  vars:
    __verify_haproxy_services: "{{ haproxy_services | map(attribute='name') }}"
  tasks:
    - name: Ask the Runtime API
      ansible.builtin.command:
        cmd: socat - UNIX-CONNECT:/run/haproxy/admin.sock
        stdin: show stat json
      register: __verify_haproxy_stat
      changed_when: false
      until: __verify_haproxy_stat.stdout | from_json | flatten | selectattr('field.name', 'equalto', 'status')
             | map(attribute='value.value') | unique | sort == ['OPEN', 'UP']
      retries: 20
      delay: 1

    - name: Count servers and frontends
      ansible.builtin.assert:
        that:
          - __verify_haproxy_names | select('in', __verify_haproxy_services) | length
            == __verify_haproxy_services | length * (2 + groups['mailservers'] | length)
      vars:
        __verify_haproxy_names: >-
          {{ __verify_haproxy_stat.stdout | from_json | flatten | selectattr('field.name', 'equalto', 'pxname')
             | map(attribute='value.value') | list }}

    - name: Ask the kernel who listens
      ansible.builtin.command: ss -Hltn
      register: __verify_haproxy_sockets
      changed_when: false

    - name: Expect all VIPs, also those that the other balancer holds
      ansible.builtin.assert:
        that: (item[0].address ~ ':' ~ mail_ports[item[1]] ~ ' ') in __verify_haproxy_sockets.stdout
        quiet: true
      loop: "{{ mail_service_vips | product(__verify_haproxy_services) | list }}"

- name: Check that the balancers follow the maintenance of a mailserver
  hosts: "{{ groups['mailservers'][0] }}"
  gather_facts: false
  tasks:
    - name: Drain it
      block:
        - name: Enter maintenance
          ansible.builtin.command: /usr/local/lib/ha-mail/maintenance enter drain
          changed_when: true

        - name: Expect DRAIN in the service backends of both balancers, also after a reload
          ansible.builtin.shell: |
            set -euo pipefail
            {{ item.1 }}
            echo 'show stat' | socat - UNIX-CONNECT:/run/haproxy/admin.sock | grep -c '^[a-z0-9]*,{{ inventory_hostname }},.*,DRAIN (agent),'
          args:
            executable: /bin/bash
          delegate_to: "{{ item.0 }}"
          loop: "{{ groups['loadbalancers'] | product(['', 'systemctl reload haproxy']) | list }}"
          register: __verify_haproxy_drain
          changed_when: false
          until: __verify_haproxy_drain.stdout | default('0') | int == haproxy_services | length
          retries: 10
          delay: 1
      always:
        - name: Leave maintenance
          ansible.builtin.command: /usr/local/lib/ha-mail/maintenance exit
          changed_when: true

        - name: Expect UP
          ansible.builtin.shell: |
            set -euo pipefail
            echo 'show stat' | socat - UNIX-CONNECT:/run/haproxy/admin.sock | grep -c '^[a-z0-9]*,{{ inventory_hostname }},.*,UP,'
          args:
            executable: /bin/bash
          delegate_to: "{{ item }}"
          loop: "{{ groups['loadbalancers'] }}"
          register: __verify_haproxy_up
          changed_when: false
          until: __verify_haproxy_up.stdout | default('0') | int == haproxy_services | length
          retries: 20
          delay: 1

- name: Check that a misspelt maintenance state takes a mailserver out of nothing
  hosts: "{{ groups['mailservers'][0] }}"
  gather_facts: false
  tasks:
    - name: Misspell it
      block:
        - name: Write a word that is none
          ansible.builtin.copy:
            content: "drian\n"
            dest: /etc/ha-mail/maintenance
            mode: '0644'

        - name: Let the balancers ask some times
          ansible.builtin.pause:
            seconds: 4

        - name: Ask them for their servers
          mail.ha.haproxy_info:
          delegate_to: "{{ item }}"
          loop: "{{ groups['loadbalancers'] }}"
          register: __verify_haproxy_misspelt
          failed_when: >-
            __verify_haproxy_misspelt.servers | selectattr('name', 'equalto', inventory_hostname) | map(attribute='status') | unique != ['UP']
            or 'makes no sense' not in __verify_haproxy_misspelt.servers | map(attribute='reason') | join
      always:
        - name: Put it back
          mail.ha.node_maintenance:
            state: ready

# mail.ha.haproxy_server, which sets one server of one balancer.
- name: Check that a drained server keeps its sessions and gets no new ones
  hosts: "{{ groups['loadbalancers'][0] }}"
  gather_facts: false
  module_defaults:
    mail.ha.haproxy_server:
      servers: "{{ __verify_haproxy_all }}"
      backends: [sieve]
      state: drain
  vars:
    __verify_haproxy_vip: "{{ (mail_service_vips | last).address }}"
    __verify_haproxy_all: "{{ groups['mailservers'] }}"
    __verify_haproxy_holder: "{{ (__verify_haproxy_would.servers | selectattr('sessions') | first).name }}"
  tasks:
    - name: With a session
      block:
        # keepalived comes later, and would bring it to the other balancer. Nobody is told who asks for an address on lo (arp_ignore).
        - name: Hold a VIP
          ansible.builtin.command: ip address replace {{ __verify_haproxy_vip }}/32 dev lo
          changed_when: true

        - name: Open an idle session
          ansible.builtin.command: >-
            systemd-run --quiet --collect --unit=verify-session
            socat -u TCP:{{ __verify_haproxy_vip }}:{{ mail_ports.sieve }} OPEN:/dev/null
          changed_when: true

        - name: Drain all servers in check mode
          mail.ha.haproxy_server: {}
          check_mode: true
          register: __verify_haproxy_would
          until: __verify_haproxy_would.servers | sum(attribute='sessions') == 1
          retries: 10
          delay: 1

        - name: Ask HAProxy whether it was done
          ansible.builtin.command: &state
            cmd: socat - UNIX-CONNECT:/run/haproxy/admin.sock
            stdin: show servers state sieve
          register: __verify_haproxy_untouched
          changed_when: false

        - name: Drain the one that has the session, which does not end within a second
          mail.ha.haproxy_server:
            servers: ["{{ __verify_haproxy_holder }}"]
            wait: true
            deadline: 1
          register: __verify_haproxy_busy

        - name: Drain a server that does not exist
          mail.ha.haproxy_server:
            servers: [mail9]
          register: __verify_haproxy_unknown
          failed_when: __verify_haproxy_unknown.msg | default('') != 'Backend sieve has no server mail9; it has ' ~ __verify_haproxy_all | join(', ') ~ '.'

        - name: End the session
          ansible.builtin.systemd_service:
            name: verify-session.service
            state: stopped

        - name: Drain it again
          mail.ha.haproxy_server:
            servers: ["{{ __verify_haproxy_holder }}"]
            wait: true
            deadline: 10
          register: __verify_haproxy_idle

        - name: Ask HAProxy what was done
          ansible.builtin.command: *state
          register: __verify_haproxy_set
          changed_when: false

        - name: Leave it as the only one that takes sessions
          mail.ha.haproxy_server:
            servers: "{{ [__verify_haproxy_holder] if item == 'ready' else __verify_haproxy_all | difference([__verify_haproxy_holder]) }}"
            state: "{{ item }}"
          loop: [ready, drain]

        - name: Begin a session
          ansible.builtin.command: timeout 5 bash -c 'read -r line </dev/tcp/{{ __verify_haproxy_vip }}/{{ mail_ports.sieve }}; echo "$line"'
          register: __verify_haproxy_greeting
          changed_when: false
      always:
        - name: Put all servers back into service
          mail.ha.haproxy_server:
            state: ready
          register: __verify_haproxy_back

        - name: Clean up
          ansible.builtin.command: "{{ item }}"
          loop: ["systemctl stop verify-session", "ip address del {{ __verify_haproxy_vip }}/32 dev lo"]
          changed_when: true
          failed_when: false # the session has ended before

    - name: Expect that check mode changed nothing, a session was waited for, and each state was set
      ansible.builtin.assert:
        that:
          - __verify_haproxy_would is changed and __verify_haproxy_would.servers | map(attribute='new') | unique == ['drain']
          - __verify_haproxy_untouched.stdout | regex_findall(__verify_haproxy_admin) == ['0'] * __verify_haproxy_all | length
          - __verify_haproxy_busy is changed and not __verify_haproxy_busy.drained and __verify_haproxy_busy.waited >= 1
          - __verify_haproxy_busy.servers[0].status == 'DRAIN' and __verify_haproxy_busy.servers[0].sessions == 1
          - __verify_haproxy_idle is not changed and __verify_haproxy_idle.drained
          - __verify_haproxy_set.stdout | regex_findall(__verify_haproxy_admin) | sort == ['0'] * (__verify_haproxy_all | length - 1) + ['8']
          - __verify_haproxy_set.stdout is search(' ' ~ __verify_haproxy_holder ~ ' \S+ \d+ 8 ')
          - __verify_haproxy_greeting.stdout is match('"IMPLEMENTATION"')
          - __verify_haproxy_back.servers | map(attribute='status') | unique == ['UP']
      vars:
        # "show servers state": id and name of the backend, id, name and address of the server, its state, and what was set; 8 is a drain.
        __verify_haproxy_admin: '(?m)^\d+ sieve \d+ \S+ \S+ \d+ (\d+) '

- name: Check that a new configuration brings its ports, and leaves servers drained
  hosts: "{{ groups['loadbalancers'][0] }}"
  gather_facts: true
  vars:
    __verify_haproxy_old_port: "{{ mail_ports.proxied_sieve }}"
    __verify_haproxy_new_port: "{{ mail_ports.proxied_sieve | int + 1 }}"
  tasks:
    - name: With other ports
      block:
        - name: Drain one server
          mail.ha.haproxy_server:
            servers: ["{{ groups['mailservers'][0] }}"]
            backends: [sieve]
            state: drain

        - name: Give the backend another port
          ansible.builtin.replace:
            path: /etc/haproxy/haproxy.cfg
            regexp: ':{{ __verify_haproxy_old_port }} track'
            replace: ':{{ __verify_haproxy_new_port }} track'

        - name: Reload
          ansible.builtin.systemd_service:
            name: haproxy.service
            state: reloaded

        - name: Ask the new worker
          ansible.builtin.command:
            cmd: socat - UNIX-CONNECT:/run/haproxy/admin.sock
            stdin: show servers state sieve
          register: __verify_haproxy_ports
          changed_when: false
      always:
        - name: Go back to the configuration of the inventory
          ansible.builtin.include_role:
            name: haproxy

        - name: Put the server back into service
          mail.ha.haproxy_server:
            servers: ["{{ groups['mailservers'][0] }}"]
            state: ready

    - name: Expect the new port everywhere, and one server drained
      ansible.builtin.assert:
        that:
          - __verify_haproxy_found | map('last') | unique == [__verify_haproxy_new_port | string]
          - __verify_haproxy_found | map('first') | sort == ['0'] * (groups['mailservers'] | length - 1) + ['8']
      vars:
        # "show servers state": what was set on the server itself is column 7, its port column 19.
        __verify_haproxy_columns: '(?m)^\d+ sieve(?: \S+){4} (\d+)(?: \S+){11} (\d+) '
        __verify_haproxy_found: "{{ __verify_haproxy_ports.stdout | regex_findall(__verify_haproxy_columns) }}"

- name: Check that a full service leaves the others alone, and the questions of keepalived
  hosts: "{{ groups['loadbalancers'][0] }}"
  gather_facts: true
  vars:
    __verify_haproxy_vip: "{{ (mail_service_vips | last).address }}"
  tasks:
    - name: With few sessions
      block:
        - name: Hold a VIP
          ansible.builtin.command: ip address replace {{ __verify_haproxy_vip }}/32 dev lo
          changed_when: true

        - name: Apply the role with few sessions, all of which one client may have
          ansible.builtin.include_role:
            name: haproxy
          vars:
            haproxy_maxconn: 100
            haproxy_source_connections: 0

        - name: Ask for more sessions at port 25 than there are altogether, then ask HAProxy whether it is alive, and for another service
          ansible.builtin.command:
            argv:
              - python3
              - -c
              - |
                import socket, sys, time, urllib.request
                vip, smtp, sieve, status = sys.argv[1], *map(int, sys.argv[2:])
                many = [socket.socket(socket.AF_INET6 if ":" in vip else socket.AF_INET) for _ in range(150)]
                for one in many:
                    one.setblocking(False)
                    one.connect_ex((vip, smtp))
                time.sleep(2)
                print(urllib.request.urlopen(f"http://127.0.0.1:{status}/alive", timeout=1).read().decode().strip())
                print(socket.create_connection((vip, sieve), 5).makefile().readline().strip())
              - "{{ __verify_haproxy_vip }}"
              - "{{ mail_ports.smtp }}"
              - "{{ mail_ports.sieve }}"
              - "{{ haproxy_status_port | default(8404) }}"
          register: __verify_haproxy_full
          changed_when: false
          failed_when: __verify_haproxy_full.stdout_lines | length != 2 or __verify_haproxy_full.stdout_lines[0] != 'alive'
                       or __verify_haproxy_full.stdout_lines[1] is not match('"IMPLEMENTATION"')
      always:
        - name: Go back to the sessions of the inventory
          ansible.builtin.include_role:
            name: haproxy

        - name: Let the VIP go
          ansible.builtin.command: ip address del {{ __verify_haproxy_vip }}/32 dev lo
          changed_when: true

- name: Check that bad input is refused
  hosts: loadbalancers
  gather_facts: true
  tasks:
    - name: Read the configuration
      ansible.builtin.stat:
        path: /etc/haproxy/haproxy.cfg
      register: __verify_haproxy_before

    - name: Apply the role with an invalid time
      block:
        - name: Apply the role
          ansible.builtin.include_role:
            name: haproxy
          vars:
            haproxy_connect_timeout: soon
      rescue:
        - name: Note the error
          ansible.builtin.set_fact:
            __verify_haproxy_error: "{{ ansible_failed_result }}"

    - name: Read the configuration again
      ansible.builtin.stat:
        path: /etc/haproxy/haproxy.cfg
      register: __verify_haproxy_after

    - name: Expect HAProxy's own message, and no change
      ansible.builtin.assert:
        that:
          - __verify_haproxy_error is defined
          - __verify_haproxy_error.msg is search('failed to validate')
          - __verify_haproxy_error.msg is search("'timeout connect'")
          - __verify_haproxy_after.stat.checksum == __verify_haproxy_before.stat.checksum

- name: Check that a reload missed by an earlier run is done later
  hosts: loadbalancers
  gather_facts: true
  tasks:
    - name: Create the state that a run leaves when it is killed before its handlers
      ansible.builtin.file:
        path: /etc/haproxy/haproxy.cfg
        state: touch
        mode: '0644'
      changed_when: true

    - name: Ask what HAProxy has not read
      mail.ha.unit_outdated_info: &question
        unit: haproxy.service
        files: [/etc/haproxy/haproxy.cfg]
      register: __verify_haproxy_owed

    - name: Apply the role
      ansible.builtin.include_role:
        name: haproxy

    - name: Ask again
      mail.ha.unit_outdated_info: *question
      register: __verify_haproxy_paid

    - name: Check that the reload was missing before and is done now
      ansible.builtin.assert:
        that:
          - __verify_haproxy_owed.files == ['/etc/haproxy/haproxy.cfg']
          - __verify_haproxy_paid.files == []
          - __verify_haproxy_paid.read_at > __verify_haproxy_owed.read_at

- name: Check what Internet mail adds
  ansible.builtin.import_playbook: internet.yml
