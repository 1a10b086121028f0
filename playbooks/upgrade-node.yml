# Upgrades one node while mail goes on: takes it out of service, upgrades it, puts it back. upgrade.yml does this for all nodes, in the right order.
#   ansible-playbook -i inventories/mysite playbooks/upgrade-node.yml -e node=mail2
#   -e upgrade=security     security updates only; all by default
#   -e reboot=never         auto by default: for a new kernel, an outdated network service, or at a package's request;
#                           or always
#   -e configure=true       also apply this release's configuration
#   -e accept_outage=true   with two sites: although the service stops while a node is down
# If it stops, the node stays out of service; run it again, or put the node back with maintenance.yml.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml
  vars:
    __limit_hosts: "{{ ['localhost'] + cluster_gate_nodes | list }}"

- name: 1. Check what is asked for
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Check the name of the node
      ansible.builtin.assert:
        that: node | default('') in cluster_gate_nodes
        fail_msg: "node: found '{{ node | default('') }}', expected one of {{ cluster_gate_nodes | join(', ') }}; name one with -e node=NAME."
        quiet: true

- name: Refuse to run over a newer format
  ansible.builtin.import_playbook: check-release.yml

- name: With two sites, check the mode of this one
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Check the mode of this site
      ansible.builtin.import_tasks: tasks/check-site.yml
      vars:
        site_operation: An upgrade
        site_modes: [active, passive]
        site_stopping: ["{{ node }}"]
        site_accept_outage: "{{ accept_outage | default(false) }}"

- name: Lock the cluster
  hosts: localhost:loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Take the cluster lock
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_operation: upgrade-node.yml of {{ node }}

# The checks above trust the inventory, and the node may be a member of the witness's etcd.
- name: End the dependence on a site or a witness that the inventory no longer has
  ansible.builtin.import_playbook: _site_give_up.yml

- name: 2. Take it out of service
  hosts: loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  # After an unreachable host, any_errors_fatal fails all hosts of the play, but later plays on localhost would run.
  # 99 ends the run once all hosts have failed: Ansible requires that the percentage is exceeded.
  max_fail_percentage: 99
  tasks:
    - name: Check that this mailserver can be configured alone
      ansible.builtin.include_role:
        name: replicator
        tasks_from: plan
      vars:
        __replicator_run_hosts: ["{{ node }}"]
      when: __replicated and node in groups['mailservers'] and configure | default(false) | bool

    - name: Find out what it must still carry afterwards
      ansible.builtin.include_role: {name: rollout, tasks_from: before_upgrade}
      when:
        - not ansible_check_mode and __rollout_obstacle == ''
        - group_names | intersect(hostvars[node].group_names) | intersect(['mailservers', 'loadbalancers']) | length > 0

    # The only machine of a site stays in service, so that the site can still take over.
    - name: Let the others take over
      ansible.builtin.include_role:
        name: maintenance_enter
      vars:
        maintenance_enter_node: "{{ node }}"
      when: node != __only_machine

- name: 3. Upgrade it
  hosts: "{{ node | default('localhost') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 99
  tasks:
    - name: Upgrade the packages, and restart what needs it
      ansible.builtin.include_role:
        name: upgrade
        tasks_from: node
      vars:
        upgrade_security: "{{ upgrade | default('all') == 'security' }}"
        upgrade_reboot: "{{ reboot | default('auto') }}"

- name: 4. Apply this release's configuration
  hosts: localhost
  connection: local
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Run site.yml for this node
      ansible.builtin.include_tasks: tasks/run-playbook.yml
      vars:
        run_playbook: site.yml
        run_playbook_limit: ["--limit={{ node }}"]
        run_playbook_vars: {__rollout_keep: true}
      when: configure | default(false) | bool and not ansible_check_mode

- name: 5. Put it back in service
  hosts: loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 99
  tasks:
    # However long that takes; the timeout below is for the rest.
    - name: Wait until its mailboxes have caught up
      ansible.builtin.include_role:
        name: replicator
        tasks_from: filled
      when: __replicated and inventory_hostname == node and node in groups['mailservers'] and not ansible_check_mode

    - name: Check that it carries mail before it gets any
      ansible.builtin.include_role: {name: rollout, tasks_from: after_upgrade}
      when: &checked inventory_hostname == node and __rollout_before.works | default(false)

    - name: Stop, and leave it out of service
      ansible.builtin.fail: &rejected
        msg: >-
          {{ hostvars[node].__rollout_failure }}If the upgrade is right although the check fails, add
          -e mail_rollout=parallel.
      when: hostvars[node].__rollout_failure is defined
      run_once: true

    - name: Give it its share again, and wait until the cluster is fully redundant
      ansible.builtin.include_role:
        name: maintenance_exit
      vars:
        maintenance_exit_node: "{{ node }}"
        maintenance_exit_alone: "{{ node == __only_machine }}"
        maintenance_exit_full: true
        maintenance_exit_patience: 600

    # Only now does its Dovecot open mailboxes.
    - name: Check that it carries mail for its own seats
      ansible.builtin.include_role: {name: rollout, tasks_from: after_upgrade}
      when:
        - *checked
        - __is_mailserver

    - name: Take it out of service again
      ansible.builtin.include_role:
        name: maintenance_enter
      vars:
        maintenance_enter_node: "{{ node }}"
      when: hostvars[node].__rollout_failure is defined and node != __only_machine

    - name: Stop
      ansible.builtin.fail: *rejected
      when: hostvars[node].__rollout_failure is defined
      run_once: true

    - name: Delete its previous files
      mail.ha.node_rollout:
        state: finished
      when: inventory_hostname == node

- name: Unlock the cluster
  hosts: localhost:loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Release the cluster lock
      ansible.builtin.import_tasks: tasks/unlock.yml
