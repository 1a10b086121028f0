# Takes nodes out of the cluster for good, while mail goes on. Afterwards delete them from the inventory, and run site.yml for the others.
#   ansible-playbook -i inventories/mysite playbooks/remove-node.yml -e node=mail4 [--check]
#   -e node=mail4,mail5       of databases there has to be an odd number afterwards, so they go two by two
#   -e accept_fewer=true      although the site then has less in reserve than the loss of a node takes
#   -e accept_outage=true     with two sites: although the witness may lose its quorum
# If it stops, run it again: it goes on from there.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml
  vars:
    __limit_hosts: "{{ ['localhost'] + cluster_gate_nodes | list }}"

- name: 1. Check what is asked for
  hosts: localhost
  gather_facts: false
  vars:
    __remove_nodes: &nodes "{{ (node | default('')).split(',') | map('trim') | select | list }}"
    __remove_engine: "{{ 'replicated' if __replicated and not __moving else mail_store_engine | default('glusterfs') }}"
    __remove_least: {loadbalancers: 2, mailservers: "{{ 3 if __remove_engine == 'glusterfs' else 2 }}", databases: 3}
  tasks:
    - name: Tell the next job how it went, if this stops
      ansible.builtin.set_stats:
        data: {remove_node_result: {done: false}}

    - name: Check the names of the nodes
      ansible.builtin.assert:
        that: __remove_nodes | length > 0 and __remove_nodes | difference(cluster_gate_nodes) | length == 0
        fail_msg: "node: found '{{ node | default('') }}', expected one or more of {{ cluster_gate_nodes | join(', ') }}; name them with -e node=NAME,NAME."
        quiet: true

    # Three copies, on the first three mailservers (role mail_store).
    - name: Check that none of them has a copy of the mail
      ansible.builtin.assert:
        that: __mailserver_order[:3] | intersect(__remove_nodes) | length == 0
        fail_msg: >-
          {{ __mailserver_order[:3] | select('in', __remove_nodes) | first | default('') }} has one of the three copies of the mail, which engine
          glusterfs keeps on the first three mailservers of the inventory. Expected a mailserver after them. To replace the machine, use
          mail.ha.rebuild_node.
        quiet: true
      when: __remove_engine == 'glusterfs'

    - name: Check that only one mailserver leaves
      ansible.builtin.assert:
        that: __remove_mailservers | length < 2
        fail_msg: >-
          Found {{ __remove_mailservers | join(', ') }}, expected one mailserver at a time: each mailbox has to stay on one of the two that have it.
        quiet: true
      when: __remove_engine == 'replicated'
      vars:
        __remove_mailservers: "{{ groups['mailservers'] | select('in', __remove_nodes) | list }}"

    - name: Check that enough are left
      ansible.builtin.assert:
        that: __remove_left | length >= __remove_least[item] or accept_fewer | default(false) | bool and __remove_left | length > 0
        fail_msg: >-
          Without {{ __remove_nodes | join(' and ') }} the group {{ item }} has {{ __remove_left | length }} left, expected {{ __remove_least[item] }} or
          more, so that one can fail. Add another one first{{ ', or accept it with -e accept_fewer=true' if __remove_left | length > 0 else '' }}.
        quiet: true
      loop: "{{ __remove_least | list }}"
      when: groups[item] | default([]) | intersect(__remove_nodes) | length > 0
      vars:
        __remove_left: "{{ groups[item] | difference(__remove_nodes) }}"

    - name: Check that the number of databases stays odd
      ansible.builtin.assert:
        that: groups['databases'] | difference(__remove_nodes) | length is odd
        fail_msg: >-
          Without {{ __remove_nodes | join(' and ') }} there are {{ groups['databases'] | difference(__remove_nodes) | length }} databases, expected an odd
          number: an even one survives no more losses than one fewer. Name two of them.
        quiet: true
      when: groups['databases'] | default([]) | intersect(__remove_nodes) | length > 0

    - name: Check that a monitor is left
      ansible.builtin.assert:
        that: groups['monitors'] | difference(__remove_nodes) | length > 0
        fail_msg: >-
          Without {{ __remove_nodes | join(' and ') }} no monitor is left, expected one or more, or no alert would be
          sent. Add another host to the group monitors, or set mail_monitoring to false; then run mail.ha.site.
        quiet: true
      when: __monitored

- name: Refuse to run over a newer format
  ansible.builtin.import_playbook: check-release.yml

- name: With two sites, check the mode of this one
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Check the mode of this site
      ansible.builtin.import_tasks: tasks/check-site.yml
      vars:
        site_operation: Removing a node
        site_modes: [active, passive]
        site_stopping: "{{ node.split(',') | map('trim') | select | list }}"
        site_accept_outage: "{{ accept_outage | default(false) }}"

- name: Lock the cluster
  hosts: localhost:loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Take the cluster lock
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_operation: remove-node.yml of {{ node }}

- name: 2. Let the others take over
  hosts: loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  # After an unreachable host, any_errors_fatal fails all hosts of the play, but later plays on localhost would run.
  # 99 ends the run once all hosts have failed: Ansible requires that the percentage is exceeded.
  max_fail_percentage: 99
  vars: {__remove_nodes: *nodes}
  tasks:
    - name: Check that its seats can move to other nodes
      ansible.builtin.include_role:
        name: replicator
        tasks_from: plan
      vars:
        remove_node_leaving: "{{ __remove_nodes }}" # noqa: var-naming[no-role-prefix] # the wiring reads it
      when: __replicated and groups['mailservers'] | intersect(__remove_nodes) | length > 0

    - name: Check that another monitor runs
      ansible.builtin.include_role:
        name: monitoring
        tasks_from: check_successor
      vars:
        __monitoring_successors: "{{ groups['monitors'] | difference(__remove_nodes) }}"
      when: __is_monitor and inventory_hostname in __remove_nodes

    - name: Find the databases that an interrupted run has taken out of service
      ansible.builtin.import_tasks: tasks/resume-database-removal.yml

    - name: Take one after the other out of service
      ansible.builtin.include_role:
        name: maintenance_enter
      vars:
        maintenance_enter_node: "{{ __remove_node }}"
      loop: "{{ __remove_nodes }}"
      loop_control:
        loop_var: __remove_node
      when: __remove_node not in __remove_drained

# Where each mailbox lies on two mailservers. The one that leaves keeps what it has on its disk, but nobody reads it any more.
- name: 3. Stop holding addresses of mailboxes
  hosts: mailservers
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 99
  vars: {__remove_nodes: *nodes}
  tasks:
    - name: Confirm the cluster lock
      ansible.builtin.import_tasks: tasks/lock.yml
      when: not ansible_check_mode

    - name: Stop keepalived, because the other nodes will ignore it
      ansible.builtin.systemd_service:
        name: keepalived.service
        state: stopped
        enabled: false
      when: __replicated and inventory_hostname in __remove_nodes

- name: 4. Move the replicas to other nodes
  hosts: localhost
  gather_facts: false
  vars: {__remove_nodes: *nodes}
  tasks:
    - name: Set up the others for it
      ansible.builtin.include_tasks: tasks/run-playbook.yml
      vars:
        run_playbook: site.yml
        run_playbook_limit: ["--limit=mailservers:!{{ __remove_nodes | join(':!') }}", "--tags=mail_store,dovecot,postfix,replicator,keepalived"]
        run_playbook_vars: {remove_node_leaving: "{{ __remove_nodes }}"}
      when: __replicated and groups['mailservers'] | intersect(__remove_nodes) | length > 0 and not ansible_check_mode

- name: 5. Wait for the replicas
  hosts: mailservers
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 99
  vars: {__remove_nodes: *nodes}
  tasks:
    - name: Wait until all mailboxes are on two of the others
      ansible.builtin.include_role:
        name: replicator
        tasks_from: whole
      when:
        - __replicated and inventory_hostname not in __remove_nodes and not ansible_check_mode
        - groups['mailservers'] | intersect(__remove_nodes) | length > 0

- name: 6. Leave what the nodes have in common
  hosts: loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 99
  vars: {__remove_nodes: *nodes}
  tasks:
    - name: Confirm the cluster lock
      ansible.builtin.import_tasks: tasks/lock.yml
      when: not ansible_check_mode

    - name: Leave
      when: inventory_hostname in __remove_nodes and not ansible_check_mode
      block:
        # Counted, because Ansible can lose output on a busy node, which would look like an empty queue.
        - name: Deliver what waits in its queue
          ansible.builtin.shell:
            cmd: set -o pipefail; postqueue -f; postqueue -j | wc -l
            executable: /bin/bash
          changed_when: false
          register: __remove_queue
          until: __remove_queue.rc == 0 and __remove_queue.stdout == '0'
          retries: 30
          delay: 5
          failed_when: false
          when: inventory_hostname in groups['mailservers'] | default([])

        - name: Check that its queue is empty
          ansible.builtin.assert:
            that: __remove_queue is skipped or __remove_queue.rc == 0 and __remove_queue.stdout == '0'
            fail_msg: >-
              {{ __remove_queue.rc | default(1) == 0 and __remove_queue.stdout or 'An unknown number of' }} messages wait in the queue of {{
              inventory_hostname }}, expected none: they would be lost. mail.ha.show_queues lists their destinations.
              It is out of service, and goes on trying; run this
              again when they are gone.
            quiet: true

        # A removed monitor would keep paging, and its heartbeat would hide the failure of the others.
        - name: Remove monitoring
          ansible.builtin.include_role:
            name: "{{ __remove_role }}"
            tasks_from: remove
          loop: [monitoring, prober, node_monitor]
          loop_control:
            loop_var: __remove_role
          when: __monitored

        - name: Read which of our services there are
          ansible.builtin.command: systemctl list-unit-files --no-legend --plain --state=enabled # noqa: command-instead-of-module
          register: __remove_units
          until: __remove_units.stdout | length > 0
          changed_when: false

        # The packet filter, the name service and the network stay.
        - name: Stop them for good
          ansible.builtin.systemd_service:
            name: "{{ item }}"
            state: stopped
            enabled: false
          loop: >-
            {{ __remove_units.stdout_lines | map('split') | map('first')
               | select('match', 'ha-mail-(?!host-firewall|resolver|unbound|overlay|wireguard)|mail-store|clamav-'
                                 ~ '|(postfix|dovecot|haproxy|keepalived|patroni|rspamd|postsrsd)[.]') | list }}

        - name: Look whether an earlier run has already deleted its key
          ansible.builtin.stat:
            path: "{{ __site_root | default('') }}/etc/ha-mail/tls/node.key"
            get_checksum: false
          register: __remove_key

        - name: Look whether it had left by then
          ansible.builtin.stat:
            path: &mark "{{ __site_root | default('') }}/etc/ha-mail/removed"
            get_checksum: false
          register: __remove_mark

        - name: Leave etcd
          ansible.builtin.include_role:
            name: etcd
            tasks_from: leave
          when:
            - inventory_hostname in groups['databases'] | default([])
            - __remove_key.stat.exists or not __remove_mark.stat.exists

        - name: Leave the mail store
          ansible.builtin.include_role:
            name: mail_store
            tasks_from: leave
          when: inventory_hostname in groups['mailservers'] | default([])

        - name: Note on the node that it has left
          ansible.builtin.copy:
            content: ''
            dest: *mark
            mode: '0644'

        # Last, because leaving needs them.
        - name: Delete the secrets of the site
          ansible.builtin.import_tasks: tasks/delete-secrets.yml

        - name: Note that the node has left
          ansible.builtin.set_fact:
            __remove_finished: true

- name: 7. Say what is left to do
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Release the cluster lock
      ansible.builtin.import_tasks: tasks/unlock.yml

    # A node that fails in a task without any_errors_fatal drops out, and the run continues.
    - name: Check that each node has left
      ansible.builtin.assert:
        that: ansible_check_mode or __remove_unfinished | length == 0
        fail_msg: >-
          {{ __remove_unfinished | join(', ') }} failed above, expected it to leave the cluster. Do not switch it off.
          Fix that failure, then repeat this command.
        quiet: true
      vars:
        __remove_nodes: *nodes
        __remove_unfinished: >-
          {{ __remove_nodes | map('extract', hostvars) | selectattr('__remove_finished', 'undefined')
             | map(attribute='inventory_hostname') | list }}

    - name: Say what is left to do
      mail.ha.show:
        text: >-
          {{ node }} {{ 'would leave the cluster.' if ansible_check_mode else 'has left the cluster, and can be switched off.
          Its secrets are deleted, but its disks still hold mail and password hashes, and perhaps deleted keys: erase them
          before you return the machine, or run mail.ha.rotate_secrets.' }} Then delete it from the
          inventory, and run mail.ha.site to update the other nodes.{{ ' Until then the monitors expect it, and its peers
          apply no remedies.' if __monitored else '' }}{{ ' Delete it from mail_sites in both inventories too, and run mail.ha.site at both
          sites. Until then a switch takes it for a failed node.' if __remove_listed else '' }}
      vars:
        __remove_nodes: *nodes
        __remove_listed: "{{ __two_sites and __remove_nodes | intersect(groups['mailservers'] + groups['databases']) | length > 0 }}"

    - name: Tell the next job how it went
      ansible.builtin.set_stats:
        data: {remove_node_result: {done: "{{ not ansible_check_mode }}", nodes: "{{ node.split(',') | map('trim') | select | list }}"}}
