# Takes new machines into the running cluster, while mail goes on: those that are in the inventory and were never set up.
#   ansible-playbook -i inventories/mysite playbooks/add-node.yml [--check]
# With two sites, first add mail servers and database nodes to mail_sites in both inventories, and run site.yml at the other site.
# They get their share of the work when they are whole, one after the other. If it stops, run it again: it goes on from there.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml
  vars:
    __limit_hosts: "{{ ['localhost'] + cluster_gate_nodes | list }}"

- name: 1. Prepare the result
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Tell the next job how it went, if this stops
      ansible.builtin.set_stats:
        data: {add_node_result: {done: false}}

- name: Refuse to run over a newer format
  ansible.builtin.import_playbook: check-release.yml

- name: With two sites, check the mode of this one
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Check the mode of this site
      ansible.builtin.import_tasks: tasks/check-site.yml
      vars:
        site_operation: Adding a node
        site_modes: [active, passive]

- name: Lock the cluster
  hosts: localhost:loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Take the cluster lock
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_operation: add-node.yml

    - name: Save the time of the start
      ansible.builtin.set_fact:
        __add_began: "{{ now().timestamp() }}"

- name: 2. Find the new machines, and see how the others are
  hosts: loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  # After an unreachable host, any_errors_fatal fails all hosts of the play, but later plays on localhost would run.
  # 99 ends the run once all hosts have failed: Ansible requires that the percentage is exceeded.
  max_fail_percentage: 99
  tasks:
    - name: Look which are new
      ansible.builtin.include_role:
        name: new_machine
        tasks_from: look

    - name: Save their names
      ansible.builtin.set_fact:
        __add_nodes: "{{ ansible_play_hosts | map('extract', hostvars) | selectattr('new_machine_is_new') | map(attribute='inventory_hostname') | list }}"

    - name: Check that there are any
      ansible.builtin.assert:
        that: __add_nodes | length > 0
        fail_msg: >-
          All of {{ ansible_play_hosts | join(', ') }} were set up before, expected a new machine among them. Add it to its groups in the inventory, and give
          it Debian 13 and your ssh key.
        quiet: true
      run_once: true

    - name: Check that mail_sites has them
      ansible.builtin.assert:
        that: __add_unlisted | length == 0
        fail_msg: >-
          Found no {{ __add_unlisted | join(', ') }} in mail_sites, expected every mail server and database node of {{ __site.name }}. Add
          it in both inventories, run mail.ha.site with that of {{ __far_site.name }}, and then this again. Nothing was changed.
        quiet: true
      run_once: true
      vars:
        __add_unlisted: >-
          {{ (groups['mailservers'] | reject('in', __site.mailservers) + groups['databases'] | reject('in', __site.databases)) | unique }}
      when: __two_sites

    - name: Check that not too many mailboxes get other mailservers at once
      ansible.builtin.assert:
        that: groups['mailservers'] | intersect(__add_nodes) | length < 2
        fail_msg: >-
          {{ groups['mailservers'] | intersect(__add_nodes) | join(' and ') }} are new mailservers, expected one at a time: each mailbox has to stay on one of
          the two that have it. Take all but the first of them out of the inventory until that is in service.
        quiet: true
      run_once: true
      when: __replicated

    # The checks of the others already expect the new ones, so their verdict is not "at full strength".
    - name: Ask those that are there
      ansible.builtin.include_role:
        name: cluster_gate
      vars:
        cluster_gate_expect: nothing
        cluster_gate_show: false

    - name: Check that they all work
      ansible.builtin.assert:
        that: __add_silent | length == 0 and cluster_gate_verdict.strength != 'down'
        fail_msg: >-
          The cluster does not take new nodes until it is healthy: {{ __add_silent | map('regex_replace', '$', ' gives no answer.') | join(' ') or
          cluster_gate_verdict.problems | join(' ') }}
        quiet: true
      run_once: true
      vars:
        __add_silent: "{{ ansible_play_hosts | difference(__add_nodes) | difference(cluster_gate_verdict.answered) }}"

    - name: Check that the seats can move to their new nodes
      ansible.builtin.include_role:
        name: replicator
        tasks_from: plan
      when: __replicated

    - name: Let them begin out of service
      ansible.builtin.include_role:
        name: new_machine
        tasks_from: begin
      when: inventory_hostname in __add_nodes and not ansible_check_mode

- name: 3. Install them, and make them known to the others
  hosts: localhost
  gather_facts: false
  vars:
    __add_nodes: "{{ hostvars[cluster_gate_nodes | first].__add_nodes }}"
  tasks:
    - name: Say which
      mail.ha.show:
        text: >-
          New: {{ __add_nodes | join(', ') }}.{{ ' Unless mail.ha.site has run at ' ~ __far_site.name ~ ' with the same mail_sites, that site
          refuses new mail servers and database nodes.' if __two_sites else '' }}

    - name: Set up all nodes
      ansible.builtin.include_tasks: tasks/run-playbook.yml
      vars:
        run_playbook: site.yml
      when: not ansible_check_mode

- name: 4. Give them their share of the work
  hosts: loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 99
  tasks:
    # However long that takes.
    - name: Wait until a new mailserver has its mailboxes
      ansible.builtin.include_role:
        name: replicator
        tasks_from: filled
      when: __replicated and inventory_hostname in groups['mailservers'] | intersect(__add_nodes) and not ansible_check_mode

    - name: Confirm the cluster lock
      ansible.builtin.import_tasks: tasks/lock.yml
      when: not ansible_check_mode

    - name: Put one after the other in service
      ansible.builtin.include_role:
        name: maintenance_exit
      vars:
        maintenance_exit_node: "{{ __add_node }}"
        maintenance_exit_full: "{{ __add_node == __add_nodes | last }}"
        maintenance_exit_patience: 600
      loop: "{{ __add_nodes }}"
      loop_control:
        loop_var: __add_node
      when: not ansible_check_mode

    - name: Note that they are nodes like the others
      ansible.builtin.include_role:
        name: new_machine
        tasks_from: end
      when: inventory_hostname in __add_nodes and not ansible_check_mode

- name: 5. Remove mailboxes where others have them now
  hosts: mailservers
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 99
  tasks:
    - name: Confirm the cluster lock
      ansible.builtin.import_tasks: tasks/lock.yml
      when: not ansible_check_mode

    - name: When all are on two mailservers, remove what is left of them elsewhere
      ansible.builtin.include_role:
        name: replicator
        tasks_from: whole
      when: __replicated and groups['mailservers'] | intersect(__add_nodes) | length > 0 and not ansible_check_mode

- name: 6. Say what was done
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Release the cluster lock
      ansible.builtin.import_tasks: tasks/unlock.yml

    - name: Say what was done
      mail.ha.show:
        text: >-
          {{ hostvars[cluster_gate_nodes | first].__add_nodes | join(', ') }} {{ 'would be taken into the cluster.' if ansible_check_mode else 'in service ('
          ~ (now().timestamp() - __add_began | float) | round | int ~ ' s).' }}

    - name: Tell the next job how it went
      ansible.builtin.set_stats:
        data: {add_node_result: {done: "{{ not ansible_check_mode }}", nodes: "{{ hostvars[cluster_gate_nodes | first].__add_nodes }}"}}
