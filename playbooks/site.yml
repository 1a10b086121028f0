# Turns bare Debian servers into a running, highly available mail cluster. On a running cluster it applies only what changed.
# The groups of a host decide which roles it gets. Each role can be run alone with --tags <role>.
- name: Check the inventory before any host is touched
  ansible.builtin.import_playbook: check-inventory.yml
  tags: [always]

- name: Refuse to run over a newer format
  ansible.builtin.import_playbook: check-release.yml

# Role certificates would refuse too, but only for the mail servers, and after they have lost their resolver.
- name: Check that no TLSA record announces a key that this run would remove
  hosts: mailservers
  gather_facts: false
  any_errors_fatal: true
  ignore_unreachable: true
  tags: [certificates]
  tasks:
    - name: Check the TLSA records
      ansible.builtin.include_role:
        name: certificates
        tasks_from: check_tlsa
      when: not __acme_service

- name: Check that a site that is no longer one of two may serve alone
  hosts: mailservers:databases
  gather_facts: false
  any_errors_fatal: true
  ignore_unreachable: true
  tags: [always]
  tasks:
    - name: Ask the site agent, if there is one
      ansible.builtin.shell: "[ ! -e /etc/ha-mail/site.json ] || { /usr/local/lib/ha-mail/site leave --check && echo leaves; }"
      register: __site_leaving
      changed_when: false
      check_mode: false
      failed_when: __site_leaving.stderr is not defined # the module did not run, which ends this host alone
      vars: {ansible_ssh_timeout: 5}
      any_errors_fatal: false # it would end the run for a node that is down, although that is ignored
      when: not __two_sites

    - name: Check that the site is the active one
      ansible.builtin.assert:
        that: __site_leaving.rc | default(0) == 0
        fail_msg: "{{ __site_leaving.stderr | default('') }}"
        quiet: true

- name: Lock the cluster
  hosts: localhost:loadbalancers:mailservers:databases:monitors:backups:firewalls
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [always]
  tasks:
    # A first build or a repair may not reach most of the nodes.
    - name: Take the cluster lock
      ansible.builtin.import_tasks: tasks/lock.yml
      vars: {lock_operation: site.yml, lock_needs_majority: false}

- name: Check that the mailbox placement stays consistent across the mail servers
  hosts: mailservers
  gather_facts: false
  any_errors_fatal: true
  # Not the tags of the roles: --skip-tags with one of them would skip this for the others.
  tags: [always]
  vars:
    __site_roles: [dovecot, replicator, queue_journal, keepalived]
    __replicator_run_roles: >-
      {{ __site_roles | select('in', __site_roles if ansible_run_tags | intersect(['all', 'tagged']) else ansible_run_tags)
         | reject('in', ansible_skip_tags) | list }}
  tasks:
    - name: Compare the stored placement with the inventory
      ansible.builtin.include_role:
        name: replicator
        tasks_from: plan
      when: __replicated and __replicator_run_roles | length > 0

    - name: Retire the load balancer of a mail server that has left that group
      ansible.builtin.import_tasks: tasks/retire-load-balancer.yml
      when: not __is_loadbalancer

# All traffic crosses this pair, so it comes first. While one of the two is dead, --skip-tags firewall_pair sets up and repairs everything else.
- name: Set up the firewall pair, if the site has its own
  import_playbook: firewalls.yml
  vars: {__release_skip: true}
  tags: [firewall_pair]

# A play without roles, so that it sees the same variables as play 8 and upgrade.yml.
- name: Compare the configuration of the nodes with this release and the inventory
  hosts: loadbalancers:mailservers:databases:monitors:backups
  gather_facts: false
  tags: [always]
  tasks:
    - name: Mark the roles that are about to change as outdated
      mail.ha.node_configuration:
        state: started
        path: "{{ __configuration_path | default(omit) }}"
      register: __site_configuration

- name: 1. Base system
  hosts: loadbalancers:mailservers:databases:monitors:backups
  pre_tasks:
    - name: Check that the operating system is supported
      ansible.builtin.include_role:
        name: validate_inventory
        tasks_from: host
      tags: [always]

    # Before the roles, because an interrupted run may already have written the new format.
    - name: Record which release configures this node
      mail.ha.node_release:
        record: true
        # For a node that did not answer check-release.yml.
        secrets: >-
          {{ 'ignore' if inventory_hostname in __release_read.results | default([]) | selectattr('secrets', 'defined')
                                               | map(attribute='item') else 'require' }}
        path: "{{ __release_path | default(omit) }}"
      tags: ["{{ ansible_run_tags if 'always' in ansible_skip_tags | default([]) else 'always' }}"]

    # rspamd and the TLS policy table still ask 127.0.0.1. Where role resolver does not take over, Unbound goes last.
    - name: Remove Unbound where it is no longer wanted
      ansible.builtin.include_role:
        name: unbound
        tasks_from: remove
        apply: {tags: [resolver]}
      when: not __unbound and (mail_nameservers | default([]) | length > 0 or not __is_mailserver)
      tags: [resolver]
  roles:
    - {role: base, tags: [base]}
    - {role: certificates, tags: [certificates]}
    - {role: resolver, tags: [resolver], when: "mail_nameservers | default([]) | length > 0 and not __unbound"}
    - {role: unbound, tags: [unbound], when: __unbound}
    - {role: host_firewall, tags: [host_firewall]}
    - {role: overlay, tags: [overlay], when: __overlay}

- name: Set up the witness, if the two sites have one
  import_playbook: witness.yml
  vars: {__release_skip: true, __witness_optional: true}
  tags: [witness]

- name: 2. etcd
  hosts: databases
  roles:
    - {role: etcd, tags: [etcd]}
  tasks:
    # Two tasks, because Ansible gives all hosts of one include_role the tasks_from of the first.
    - name: Set up this site's member of the witness's etcd
      ansible.builtin.include_role:
        name: witness
        apply: {tags: [witness]}
      when: __witnessed and __is_witness_member
      tags: [witness]

    - name: Remove a former member of the witness's etcd
      ansible.builtin.include_role:
        name: witness
        tasks_from: remove
        apply: {tags: [witness]}
      when: __witnessed and not __is_witness_member
      tags: [witness]

- name: The active one of two sites
  hosts: mailservers:databases
  gather_facts: false
  roles:
    - {role: site_agent, tags: [site_agent], when: __two_sites}
  tasks:
    - name: Read the mode of the site
      ansible.builtin.include_role:
        name: site_agent
        tasks_from: state
        apply: {tags: [always]}
      when: __two_sites
      tags: [always]

    # Without one, the replicator and the queue journal would take the site for closed.
    - name: Check that the node has a site agent
      ansible.builtin.assert:
        that: __site_state | length > 0
        fail_msg: No site agent answers on {{ inventory_hostname }}, expected one. Run mail.ha.site without tags.
        quiet: true
      when: __two_sites and not ansible_check_mode
      tags: [always]

- name: PostgreSQL and the directory
  hosts: databases
  roles:
    - {role: postgresql, tags: [postgresql]}
    - {role: directory, tags: [directory]}

- name: 3. Node agent, which reports maintenance state and health to HAProxy and keepalived
  hosts: loadbalancers:mailservers:databases
  roles:
    - {role: node_agent, tags: [node_agent]}

- name: Begin the conversion of mail servers that run the two-way replicator of an earlier release
  hosts: mailservers
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: Stop the two-way replicator without moving any seat
      ansible.builtin.include_role:
        name: replicator
        tasks_from: convert_begin
      when: __replicator_plan.dsync | default([]) | length > 0

- name: 4. Mail servers
  hosts: mailservers
  roles:
    - {role: mail_store, tags: [mail_store]}
    # Before Dovecot, whose configuration includes this role's.
    - {role: ldap, tags: [ldap, dovecot], when: __ldap}
    - {role: dovecot, tags: [dovecot]}
    - {role: replicator, tags: [replicator], when: __replicated}
    # Before Postfix, which accepts nothing without it.
    - {role: queue_journal, tags: [queue_journal], when: __queue_copied}
    - {role: clamav, tags: [clamav], when: __clamav}
    - {role: rspamd, tags: [rspamd], when: __internet}
    - {role: postsrsd, tags: [postsrsd], when: __internet}
    - {role: mta_sts, tags: [mta_sts], when: __internet}
    - {role: postfix, tags: [postfix]}
    - {role: password_page, tags: [password_page], when: __password_page}
  tasks:
    # Dovecot must have stopped using LDAP.
    - name: Remove LDAP and the password page if the site no longer has them
      ansible.builtin.include_role:
        name: "{{ __site_removed_role }}"
        tasks_from: remove
        apply: {tags: [dovecot]}
      loop: "{{ ([] if __ldap else ['ldap']) + ([] if __password_page else ['password_page']) }}"
      loop_control:
        loop_var: __site_removed_role
      tags: [dovecot]

    # Not imported: the role's handlers would get the condition too, and never run where there is a journal.
    - name: Remove queue replication if the objectives no longer require it
      ansible.builtin.include_role:
        name: queue_journal
        tasks_from: remove
        apply: {tags: [queue_journal]}
      when: not __queue_copied
      tags: [queue_journal]

- name: 5. Load balancers
  hosts: loadbalancers
  roles:
    - {role: haproxy, tags: [haproxy]}

- name: 6. Service VIPs and seats (shard VIPs), once their services are running
  hosts: loadbalancers:mailservers
  pre_tasks:
    - name: Refuse to drop a VRRP peer that was not retired
      ansible.builtin.import_tasks: tasks/check-former-load-balancers.yml
      when: __is_loadbalancer and __vips | length > 0
      tags: [keepalived]

    # A mail server that has failed above keeps its old peers, so a seat would have two holders.
    - name: Check that all mail servers get the new seat placement
      ansible.builtin.assert:
        that: __site_dropped | length == 0
        fail_msg: >-
          {{ __site_dropped | join(', ') }} failed earlier in this run, expected all mail servers while the seat
          placement changes. keepalived was not changed on any mail server. Fix that failure, then run mail.ha.site.
        quiet: true
      vars:
        __site_dropped: "{{ __seat_mailservers | difference(ansible_play_hosts) }}"
      when: __replicator_plan.moves | default({}) | length > 0
      tags: [keepalived]
  roles:
    - {role: keepalived, tags: [keepalived]}
    - {role: floating_address, tags: [floating_address], when: __is_loadbalancer and __floating | length > 0}
  tasks:
    - name: Remove the floating address daemon if no floating address is configured
      ansible.builtin.include_role:
        name: floating_address
        tasks_from: remove
        apply: {tags: [floating_address]}
      when: __overlay and __floating | length == 0
      tags: [floating_address]

- name: Finish the conversion of mail servers
  hosts: mailservers
  gather_facts: false
  tags: [always]
  tasks:
    - name: Wait until the mailbox replicas are merged
      ansible.builtin.include_role:
        name: replicator
        tasks_from: convert_finish
      when: inventory_hostname in __replicator_plan.converting | default([]) and not ansible_check_mode

- name: Public certificates and DNS records
  hosts: loadbalancers:mailservers:databases
  gather_facts: false
  roles:
    - {role: acme, tags: [acme, certificates], when: __acme_here}
    # With the tags of the roles that change the records.
    - {role: dns_check, tags: [dns_check, rspamd, acme, haproxy], when: __internet and __is_mailserver}
  tasks:
    # Not under the roles' tags: Postfix and Dovecot must have stopped using them.
    - name: Remove the roles of Internet mail that this node no longer has
      ansible.builtin.include_role:
        name: "{{ __site_removed_role }}"
        tasks_from: remove
      loop: >-
        {{ ([] if __acme_here else ['acme']) + (['clamav'] if __is_mailserver and not __clamav else [])
           + (['dns_check', 'mta_sts', 'postsrsd', 'rspamd', 'unbound'] if __is_mailserver and not __internet else [])
           + ([] if __internet else ['valkey']) }}
      loop_control:
        loop_var: __site_removed_role
      when: ansible_skip_tags | intersect(['postfix', 'dovecot', 'rspamd']) | length == 0

- name: Remove what only two sites or a witness need
  hosts: mailservers:databases
  gather_facts: false
  tasks:
    # Not under --tags: the replicator and the queue journal must have stopped asking the agent.
    - name: Remove the site agent
      ansible.builtin.include_role:
        name: site_agent
        tasks_from: remove
      when: __site_leaving.stdout | default('') == 'leaves' and 'all' in ansible_run_tags and not ansible_skip_tags

    - name: Remove the member of the witness's etcd
      ansible.builtin.include_role:
        name: witness
        tasks_from: remove
      when: __two_sites and not __witnessed or __site_leaving.stdout | default('') == 'leaves' and 'all' in ansible_run_tags

# After the roles that mail needs, so that a fault of Valkey cannot hold up their repair.
- name: Valkey, for the spam filter
  hosts: mailservers:databases
  gather_facts: false
  roles:
    - {role: valkey, tags: [valkey], when: __internet}

- name: 7. Backup hosts
  hosts: backups:!mailservers:!databases
  roles:
    - {role: backup, tags: [backup]}
    - {role: archive, tags: [archive], when: __is_archive_host}
    - {role: importer, tags: [importer], when: __is_import_host}
  tasks:
    - name: Remove the importer where it is no longer wanted
      ansible.builtin.include_role:
        name: importer
        tasks_from: remove
        apply: {tags: [importer]}
      when: not __is_import_host
      tags: [importer]

    - name: Stop the archive where it is no longer wanted
      ansible.builtin.include_role:
        name: archive
        tasks_from: remove
        apply: {tags: [archive]}
      when: not __is_archive_host
      tags: [archive]

# The last roles, with node_monitor first: rebuild-node.yml goes on if only these fail.
- name: Monitoring
  hosts: loadbalancers:mailservers:databases:monitors:backups
  gather_facts: false
  roles:
    - {role: node_monitor, tags: [node_monitor], when: __monitored}
    - {role: prober, tags: [prober, certificates], when: __is_monitor}
    - {role: monitoring, tags: [monitoring], when: __is_monitor}
  tasks:
    - name: Remove the monitoring roles that this node no longer has
      ansible.builtin.include_role:
        name: "{{ __site_removed_role }}"
        tasks_from: remove
        apply: {tags: [monitoring]}
      loop: "{{ ([] if __is_monitor else ['monitoring', 'prober']) + ([] if __monitored else ['node_monitor']) }}"
      loop_control:
        loop_var: __site_removed_role
      vars:
        __monitoring_successors: "{{ groups['monitors'] | difference([inventory_hostname]) if __monitored else [] }}"
      tags: [monitoring]

- name: 8. Record the configuration checksums for upgrade.yml
  hosts: loadbalancers:mailservers:databases:monitors:backups
  gather_facts: false
  tags: [always]
  tasks:
    - name: Record the checksums of the roles that were applied
      mail.ha.node_configuration:
        state: finished
        path: "{{ __configuration_path | default(omit) }}"
      when: __site_configuration.outdated | default([]) | length > 0
      register: __site_finished

- name: Unlock the cluster
  hosts: localhost:loadbalancers:mailservers:databases:monitors:backups:firewalls
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [always]
  tasks:
    - name: Release the cluster lock
      ansible.builtin.import_tasks: tasks/unlock.yml

- name: 9. Show login details and next steps
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Show the next steps after a complete run
      ansible.builtin.include_tasks: tasks/show-next-steps.yml
      when: cluster_gate_nodes | map('extract', hostvars) | selectattr('__site_finished', 'undefined') | list | length == 0
