# Turns a new, empty machine into the node that failed, while mail goes on. The machine has Debian 13, the name and address of the old one, and your ssh key.
#   ansible-playbook -i inventories/mysite playbooks/rebuild-node.yml -e node=mail3 [--check]
#   -e host_key=SHA256:...     the new machine's ssh key, where another one is known for its address; the playbook says which it found
#   -e accept_degraded=true    although other nodes are not well either
#   -e salvage=true            for a node that mail.ha.recover_quorum gave up, and that is back with its disk: keeps its mail
# It gets its share of the work when it is whole. If it stops, run it again: it goes on from there.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml
  vars:
    __limit_hosts: "{{ ['localhost'] + cluster_gate_nodes | list }}"

- name: 1. Check what is asked for
  hosts: localhost
  gather_facts: false
  vars:
    __rebuild_nodes: "{{ (cluster_gate_nodes | list + groups['firewalls'] | default([])) | unique }}"
  tasks:
    - name: Tell the next job how it went, if this stops
      ansible.builtin.set_stats:
        data: {rebuild_node_result: {done: false}}

    - name: Check the name of the node
      ansible.builtin.assert:
        that: node | default('') in __rebuild_nodes
        fail_msg: "node: found '{{ node | default('') }}', expected one of {{ __rebuild_nodes | join(', ') }}; name one with -e node=NAME."
        quiet: true

    - name: Check that another node of this site has its data
      ansible.builtin.assert:
        that: node != __only_machine
        fail_msg: >-
          {{ node }} is the only machine of {{ __site.name | default('') }}, so its data has to come from the other site. If it was the active
          one, run mail.ha.switch_site with -e to={{ __far_site.name | default('') }} first. Remove its old ssh host key with ssh-keygen -R, run
          mail.ha.site, and then mail.ha.rejoin_site with -e site={{ __site.name | default('') }}. Nothing was changed.
        quiet: true

    - name: With two sites, read the mode of this one
      ansible.builtin.import_tasks: tasks/check-site.yml
      vars:
        site_skip_node: "{{ node }}" # its host key is not checked yet

- name: Refuse to run over a newer format
  ansible.builtin.import_playbook: check-release.yml

# site.yml would replace a missing secret with a new one. The node's DKIM signatures would then fail, and it would
# refuse the bounces of other nodes' forwards. The play needs a mail server's variables, but does not connect to it.
- name: Check that the secrets of Internet mail and backups exist
  hosts: mailservers[0]
  gather_facts: false
  tasks:
    - name: Read the secrets without creating any
      ansible.builtin.assert:
        that: >-
          [acme_account_key, __acme_service_keys, rspamd_dkim_keys, postsrsd_secrets, valkey_admin_password,
           valkey_client_password, valkey_backup_password] | to_json | length > 0
        quiet: true
      vars: {mail_secrets_make: false, ansible_connection: local}
      when: __internet and node in cluster_gate_nodes

    # No other node has them, so check-release.yml had nothing to compare.
    - name: Read the keys of a backup host without creating any
      ansible.builtin.assert:
        that: "[backup_archive_key, archive_secret] | to_json | length > 0"
        quiet: true
      vars: {mail_secrets_make: false, ansible_connection: local}
      when: node in __backups | map(attribute='name') and 'backup_archive' not in mail_secrets_replace | default('')

# Before the lock: the first attempt usually stops here, and its lease would block the next AWX job.
- name: Check the host key of the new machine
  hosts: loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  # After an unreachable host, any_errors_fatal fails all hosts of the play, but later plays on localhost would run.
  # 99 ends the run once all hosts have failed: Ansible requires that the percentage is exceeded.
  max_fail_percentage: 99
  tasks:
    - name: Connect to the new machine
      ansible.builtin.include_role:
        name: new_machine
        tasks_from: connect
      vars:
        new_machine_host_key: "{{ host_key | default('') }}"
      when: inventory_hostname == node

- name: Read which nodes were given up
  ansible.builtin.import_playbook: _rebuild_lost.yml

- name: Warn of messages that would keep the cluster degraded
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Read them after a recovery
      ansible.builtin.include_tasks: tasks/read-lost-messages.yml
      vars: {__rebuild_not_asked: "{{ __rebuild_absent }}"}
      when: __rebuild_recovers

    - name: Show them
      mail.ha.show:
        text: |-
          WARNING: the cluster stays DEGRADED until you have dealt with these messages, which a power cut may have
          interrupted. You can do so while this runs.
          {{ __rebuild_lost_messages }}
      when: __rebuild_lost_messages | default('', true) | trim != ''

- name: Lock the cluster
  hosts: localhost:loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Take the cluster lock
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_operation: rebuild-node.yml of {{ node }}
        lock_skip_node: "{{ node }}" # it has lost the leases that it granted
        __lock_nodes: "{{ groups['databases'] | reject('in', hostvars['localhost'].__rebuild_absent) | list }}"
        lock_needs_majority: "{{ not accept_degraded | default(false) | bool }}"

    - name: Save the time of the start
      ansible.builtin.set_fact:
        __rebuild_began: "{{ now().timestamp() }}"

- name: 2. Look at the new machine, and at those that carry on meanwhile
  hosts: loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 99
  tasks:
    - name: Check that it is new
      ansible.builtin.include_role:
        name: new_machine
      vars:
        new_machine_host_key: "{{ host_key | default('') }}"
        new_machine_salvage: "{{ salvage | default(false) | bool }}"
      when: inventory_hostname == node

    - name: Check that this mailserver can be configured alone
      ansible.builtin.include_role:
        name: replicator
        tasks_from: plan
      vars:
        __replicator_run_hosts: ["{{ node }}"]
      when: __replicated and node in groups['mailservers']

    # Mail does not depend on them, so a dead one must not delay a repair.
    - name: Leave other hosts that only monitor out of the gates
      ansible.builtin.set_fact:
        __rebuild_gated: >-
          {{ cluster_gate_nodes | dict2items | rejectattr('key', 'in', __rebuild_monitors) | items2dict }}
      vars:
        __rebuild_monitors: >-
          {{ cluster_gate_nodes | dict2items | selectattr('value.groups', 'eq', ['monitors']) | map(attribute='key')
             | difference([node]) }}
      run_once: true

    - name: Check that the others can do without {{ node }}
      ansible.builtin.include_role:
        name: cluster_gate
      vars:
        cluster_gate_nodes: "{{ __rebuild_gated }}"
        cluster_gate_may_lose: "{{ node }}"
        cluster_gate_patience: "{{ 0 if ansible_check_mode else 60 }}"
        cluster_gate_show: false
      when:
        - node in cluster_gate_nodes and not accept_degraded | default(false) | bool
        - not hostvars['localhost'].__rebuild_recovers # they do without it already

    - name: Let it begin out of service
      ansible.builtin.include_role:
        name: new_machine
        tasks_from: begin
      when: inventory_hostname == node and not ansible_check_mode

    - name: Admit it in place of a node that was given up
      ansible.builtin.include_tasks: tasks/readmit-node.yml
      when: hostvars['localhost'].__rebuild_record.recoveries | length > 0 and not ansible_check_mode

- name: 3. Install everything, and copy what the others have
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Set it up, even if that fails for monitoring
      when: not ansible_check_mode
      block:
        - name: Set up the new machine
          ansible.builtin.include_tasks: tasks/run-playbook.yml
          vars:
            run_playbook: "{{ 'firewalls.yml' if node not in cluster_gate_nodes else 'site.yml' }}"
            run_playbook_limit: "{{ [] if node not in cluster_gate_nodes else ['--limit=' ~ node] }}"
            run_playbook_vars: {mail_store_renew_copy: true}
      rescue:
        - name: Save the error, with which the last play fails
          ansible.builtin.set_fact:
            __rebuild_error: "{{ ansible_failed_result.msg }}"

        # A run on one node ends with the play that fails, and monitoring is the last stage of site.yml.
        - name: Stop unless all other roles were applied
          ansible.builtin.fail:
            msg: "{{ __rebuild_error }}"
          when: >-
            not __monitored or node not in cluster_gate_nodes or ansible_failed_result.rc | default(0) != 2
            or lookup('ansible.builtin.file', (mail_state_dir ~ '/upgrade/site.log') | realpath)
               | regex_findall('(?m)^PLAY .([^]]*)] ') | last | default('') is not search('[.] Monitoring$')

- name: 4. Give it its share of the work
  hosts: loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 99
  tasks:
    # However long that takes.
    - name: Wait until it has its mailboxes
      ansible.builtin.include_role:
        name: replicator
        tasks_from: filled
      when: __replicated and inventory_hostname == node and node in groups['mailservers'] and not ansible_check_mode

    - name: Hand in the mail of seats that it no longer holds
      ansible.builtin.include_role:
        name: replicator
        tasks_from: salvage
      when:
        - __replicated and inventory_hostname == node and node in groups['mailservers'] and not ansible_check_mode
        - new_machine_is_salvaged

    - name: Confirm the cluster lock
      ansible.builtin.import_tasks: tasks/lock.yml
      when: not ansible_check_mode

    - name: Put it in service, and wait until the cluster is fully redundant
      ansible.builtin.include_role:
        name: maintenance_exit
      vars:
        cluster_gate_nodes: "{{ __rebuild_gated }}" # noqa: var-naming[no-role-prefix] # for its gates
        maintenance_exit_node: "{{ node }}"
        maintenance_exit_closed: "{{ hostvars['localhost'].__own_site_mode | default('') in ['closed', 'former'] }}"
        # After a recovery that takes the last node, and the return of the seats below.
        maintenance_exit_full: >-
          {{ not accept_degraded | default(false) | bool and not hostvars['localhost'].__rebuild_recovers }}
        maintenance_exit_patience: 900
      when: node in cluster_gate_nodes and not ansible_check_mode

    - name: Note that it is a node like the others
      ansible.builtin.include_role:
        name: new_machine
        tasks_from: end
      when: inventory_hostname == node and not ansible_check_mode and not hostvars['localhost'].__rebuild_recovers

- name: 5. Give the seats back to their regular holders after a recovery
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Return the seats
      ansible.builtin.include_tasks: tasks/return-seats.yml
      when: __rebuild_record.recoveries | length > 0 and not ansible_check_mode

    # A node that has returned may have had their copies.
    - name: Read which messages are still reported
      ansible.builtin.include_tasks: tasks/read-lost-messages.yml
      vars: {__rebuild_not_asked: []}
      when: __rebuild_recovers and __rebuild_remaining | length == 0 and not ansible_check_mode

- name: 6. End the recovery of this node
  hosts: loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 99
  tasks:
    - name: Skip this for a node that was not given up
      ansible.builtin.meta: end_play
      when: ansible_check_mode or not hostvars['localhost'].__rebuild_recovers

    - name: Wait until the cluster is fully redundant
      ansible.builtin.include_role:
        name: cluster_gate
      vars:
        cluster_gate_nodes: "{{ __rebuild_gated }}"
        cluster_gate_patience: 900
        cluster_gate_show: false
      when:
        - hostvars['localhost'].__rebuild_remaining | length == 0 and not accept_degraded | default(false) | bool
        - hostvars['localhost'].__rebuild_lost_messages | default('', true) | trim == '' # otherwise the last play fails

    - name: Record that it is rebuilt
      ansible.builtin.include_role:
        name: node_agent
        tasks_from: record
      vars:
        node_agent_record: >-
          {{ hostvars['localhost'].__rebuild_record
             | combine({'unfinished': hostvars['localhost'].__rebuild_record.unfinished | reject('eq', node) | list}) }}
      when: inventory_hostname in hostvars['localhost'].__rebuild_informed

    - name: Note that it is a node like the others
      ansible.builtin.include_role:
        name: new_machine
        tasks_from: end
      when: inventory_hostname == node

- name: 7. Say what was done
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Release the cluster lock
      ansible.builtin.import_tasks: tasks/unlock.yml

    - name: Say what was done
      mail.ha.show:
        text: >-
          {{ node ~ ' is set up, and gets its mailboxes when its site rejoins: run mail.ha.rejoin_site.'
             if not ansible_check_mode and __own_site_mode | default('') in ['closed', 'former']
             else node ~ ' is in sync and in service again (' ~ (now().timestamp() - __rebuild_began | float) | round | int ~ ' s).'
             if not ansible_check_mode
             else node ~ ' is new, and the others can do without it: it would be installed, get what they have, and then its share of the work.'
             if node in cluster_gate_nodes else node ~ ' would be set up by mail.ha.firewalls, which looks at both members first.' }}

    - name: Name the nodes that are still missing
      mail.ha.show:
        text: >-
          DEGRADED: {{ __rebuild_remaining | join(', ') }} still to be rebuilt. Next:
          ansible-playbook mail.ha.rebuild_node -e node={{ __rebuild_remaining | first }}
      when: __rebuild_remaining | length > 0

    - name: Fail if monitoring could not be set up
      ansible.builtin.fail:
        msg: >-
          {{ node }} is in service, but its monitoring is not set up: {{ __rebuild_error }} Fix that, then run
          mail.ha.site with --limit {{ node }}.
      when: __rebuild_error is defined

    - name: Fail for messages that keep the cluster degraded
      ansible.builtin.fail:
        msg: |-
          {{ node }} is rebuilt, but the cluster stays DEGRADED until you have dealt with these messages. Then run
          mail.ha.check_health, which has to say FULL STRENGTH. Do not repeat the rebuild.
          {{ __rebuild_lost_messages }}
      when:
        - __rebuild_remaining | length == 0 and not ansible_check_mode and not accept_degraded | default(false) | bool
        - __rebuild_lost_messages | default('', true) | trim != ''

    - name: Tell the next job how it went
      ansible.builtin.set_stats:
        data: {rebuild_node_result: {done: "{{ not ansible_check_mode }}", node: "{{ node }}"}}
