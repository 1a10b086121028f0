# Turns bare Debian servers into a highly available mail cluster. On a running cluster it applies only the roles that
# have changed or drifted, or that a tag names (docs/applying-changes.md). playbooks/roles has `apply` and `remove`.
- name: Check that the run is safe, and lock the cluster
  ansible.builtin.import_playbook: _site_begin.yml

# All traffic crosses the pair. While one of the two is dead, --skip-tags firewall_pair repairs everything else.
- name: Firewall pair
  ansible.builtin.import_playbook: firewalls.yml
  vars: {__release_skip: true}
  tags: [firewall_pair]

- name: 1. Base system
  hosts: loadbalancers:mailservers:databases:monitors:backups
  gather_subset: ['!all', network, virtual]
  pre_tasks:
    - {name: Check the node and choose its roles, ansible.builtin.import_tasks: tasks/admit-node.yml}
  roles:
    # rspamd and the TLS policy table still ask 127.0.0.1. Where role resolver does not take over, Unbound goes last.
    - {role: remove, remove_roles: [unbound], tags: [resolver],
       remove_when: "{{ 'resolver' in __site_configuration.enabled or not __is_mailserver }}"}
    - {role: apply, apply_role: base, tags: [base]}
    - {role: packages}
    - {role: apply, apply_role: certificates, tags: [certificates]}
    - {role: apply, apply_role: resolver, tags: [resolver],
       apply_when: "mail_nameservers | default([]) | length > 0 and not __unbound"}
    - {role: apply, apply_role: unbound, tags: [unbound], apply_when: __unbound}
    - {role: apply, apply_role: host_firewall, tags: [host_firewall]}
    - {role: apply, apply_role: overlay, tags: [overlay], apply_when: __overlay}

- name: Witness of two sites
  ansible.builtin.import_playbook: witness.yml
  vars: {__release_skip: true, __witness_optional: true}
  tags: [witness]

- name: 2. etcd
  hosts: databases
  gather_facts: false
  roles:
    - {role: apply, apply_role: etcd, tags: [etcd]}
    - {role: apply, apply_role: witness, tags: [witness], apply_when: __witnessed and __is_witness_member}
    # A former member may have to stay until a later run.
    - {role: remove, remove_roles: [witness], tags: [witness], remove_always: true,
       remove_when: "{{ __witnessed and not __is_witness_member }}"}

- name: 3. Site agent, which knows the active one of two sites
  hosts: mailservers:databases
  gather_facts: false
  roles:
    - {role: apply, apply_role: site_agent, tags: [site_agent], apply_when: __two_sites}
  post_tasks:
    - {name: Read the mode of the site, ansible.builtin.import_tasks: tasks/read-site-mode.yml, tags: [always]}

- name: 4. Directory
  hosts: databases
  gather_facts: false
  roles:
    - {role: apply, apply_role: postgresql, tags: [postgresql]}
    - {role: apply, apply_role: directory, tags: [directory]}

- name: 5. Node agent, which reports maintenance and health to HAProxy and keepalived
  hosts: loadbalancers:mailservers:databases
  gather_facts: false
  roles:
    - {role: apply, apply_role: node_agent, tags: [node_agent]}

- name: 6. Mail servers
  hosts: mailservers
  gather_facts: false
  pre_tasks:
    - {name: Begin a conversion, ansible.builtin.import_tasks: tasks/begin-conversion.yml, tags: [always]}
  roles:
    - {role: apply, apply_role: mail_store, tags: [mail_store]}
    - {role: apply, apply_role: ldap, tags: [ldap, dovecot], apply_when: __ldap} # Dovecot includes its files
    - {role: apply, apply_role: dovecot, tags: [dovecot]}
    - {role: apply, apply_role: replicator, tags: [replicator], apply_when: __replicated}
    - {role: apply, apply_role: queue_journal, tags: [queue_journal], apply_when: __queue_copied} # Postfix needs it
    - {role: apply, apply_role: clamav, tags: [clamav], apply_when: __clamav}
    - {role: apply, apply_role: rspamd, tags: [rspamd], apply_when: __internet}
    - {role: apply, apply_role: postsrsd, tags: [postsrsd], apply_when: __internet}
    - {role: apply, apply_role: mta_sts, tags: [mta_sts], apply_when: __internet}
    - {role: apply, apply_role: postfix, tags: [postfix]}
    - {role: apply, apply_role: help_desk, tags: [help_desk]}
    - {role: apply, apply_role: password_page, tags: [password_page], apply_when: __password_page}
    - {role: apply, apply_role: webmail, tags: [webmail], apply_when: __webmail}
    - {role: remove, remove_roles: [webmail], tags: [webmail]}
    - {role: remove, remove_roles: [ldap, password_page], tags: [dovecot]}
    - {role: remove, remove_roles: [queue_journal], tags: [queue_journal]}

- name: 7. Load balancers
  hosts: loadbalancers
  gather_facts: false
  roles:
    - {role: apply, apply_role: haproxy, tags: [haproxy]}

- name: 8. Service VIPs and seats (shard VIPs)
  hosts: loadbalancers:mailservers
  gather_facts: false
  pre_tasks:
    - {name: Check the VRRP peers, ansible.builtin.import_tasks: tasks/check-vrrp-peers.yml, tags: [keepalived]}
  roles:
    - {role: apply, apply_role: keepalived, tags: [keepalived]}
    - {role: apply, apply_role: floating_address, tags: [floating_address],
       apply_when: __is_loadbalancer and __floating | length > 0}
    - {role: remove, remove_roles: [floating_address], tags: [floating_address],
       remove_when: "{{ __overlay and __floating | length == 0 }}"}
  post_tasks:
    - {name: Finish a conversion, ansible.builtin.import_tasks: tasks/finish-conversion.yml, tags: [always]}

# After the roles that mail needs, so that a fault here cannot hold up their repair.
- name: 9. Public certificates, DNS records and the spam filter's database
  hosts: loadbalancers:mailservers:databases
  gather_facts: false
  roles:
    - {role: apply, apply_role: acme, tags: [acme, certificates], apply_when: __acme_here}
    - {role: apply, apply_role: dns_check, tags: [dns_check, rspamd, acme, haproxy],
       apply_when: __internet and __is_mailserver}
    - {role: apply, apply_role: valkey, tags: [valkey], apply_when: __internet and (__is_mailserver or __is_database)}

- name: Remove what the mail servers have stopped using
  ansible.builtin.import_playbook: _site_retire.yml

- name: 10. Backup hosts
  hosts: backups:!mailservers:!databases
  gather_facts: false
  roles:
    - {role: apply, apply_role: backup, tags: [backup]}
    - {role: apply, apply_role: archive, tags: [archive], apply_when: __is_archive_host}
    - {role: apply, apply_role: importer, tags: [importer], apply_when: __is_import_host}
    - {role: remove, remove_roles: [importer], tags: [importer]}
    - {role: remove, remove_roles: [archive], tags: [archive]}

# The last stage: rebuild-node.yml knows its name, and goes on if only it fails.
- name: 11. Monitoring
  hosts: loadbalancers:mailservers:databases:monitors:backups
  gather_facts: false
  vars:
    __monitoring_successors: "{{ groups['monitors'] | difference([inventory_hostname]) if __monitored else [] }}"
  roles:
    - {role: apply, apply_role: node_monitor, tags: [node_monitor], apply_when: __monitored}
    - {role: apply, apply_role: prober, tags: [prober, certificates], apply_when: __is_monitor}
    - {role: apply, apply_role: monitoring, tags: [monitoring], apply_when: __is_monitor}
    - {role: remove, remove_roles: [monitoring, prober, node_monitor], tags: [monitoring]}

- name: Check the health, record the run and unlock the cluster
  ansible.builtin.import_playbook: _site_end.yml
