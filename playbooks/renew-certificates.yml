# Renews the internal certificates that are due, one node at a time. Meant for a daily schedule: nodes stay in service,
# keys and configuration stay as they are, and no CA is created. --check lists what is due.
# Without mail_internet, Dovecot closes open sessions when it reloads; clients reconnect.
# Certificates from ACME are left alone, because each node renews them.
# The witness of two sites comes last; if it is unreachable, this only warns.
# The cluster has to be healthy before each node, unless a certificate expires within 14 days.
#   -e accept_degraded=true     renew although the cluster is degraded
- name: Refuse to run over a newer format
  ansible.builtin.import_playbook: check-release.yml

- name: 1. Find the certificates that are due
  hosts: loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Read the certificates
      ansible.builtin.include_role:
        name: certificates
        tasks_from: due

    - name: Check that the node has a certificate
      ansible.builtin.assert:
        that: "'node.crt' in __certificates_files"
        fail_msg: >-
          {{ inventory_hostname }}: node.crt could not be read, expected a node that is set up; check that the ssh
          user can become root, or run mail.ha.site.
        quiet: true

    - name: Decide what the node needs
      ansible.builtin.set_fact:
        __renew_node:
          name: "{{ inventory_hostname }}"
          due: "{{ __certificates_due | length > 0 or 'reload-pending' in __certificates_files }}"
          urgent: >-
            {{ __certificates_files | dict2items | selectattr('key', 'in', __certificates_due) | items2dict
               | mail.ha.certificates_due(14) | length > 0 }}

    # A certificate that is about to expire degrades the cluster itself, so the gate would never open.
    - name: Plan the renewal
      ansible.builtin.set_fact:
        __renew_nodes: "{{ __renew_all | selectattr('due') | map(attribute='name') }}"
        __renew_gated: >-
          {{ not (ansible_check_mode or accept_degraded | default(false) | bool
                  or __renew_all | selectattr('urgent')) }}
      vars:
        __renew_all: "{{ ansible_play_hosts | map('extract', hostvars, '__renew_node') }}"
      run_once: true

- name: 2. Renew them, one node at a time
  hosts: loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  serial: 1
  tasks:
    # The inventory may hold a change that was not applied yet. IPv6 addresses are left out: their spelling varies.
    - name: Check that the renewal removes no name
      ansible.builtin.assert:
        that: __renew_lost | length == 0
        fail_msg: >-
          {{ inventory_hostname }}: {{ item }} is valid for {{ __renew_lost | join(', ') }}, expected only names that
          are in the inventory; apply the changed inventory with mail.ha.site first.
        quiet: true
      loop: "{{ __certificates_due | intersect(['node.crt', 'service.crt']) | sort }}"
      vars:
        __renew_lost: >-
          {{ (__certificates_files[item] | community.crypto.x509_certificate_info).subject_alt_name | default([], true)
             | map('regex_replace', '^(DNS|IP):', '') | reject('search', ':')
             | difference(certificates_service_names if item == 'service.crt'
                          else certificates_node_names + certificates_node_addresses) }}

    # An interrupted renewal is finished in any case: until the reload, daemons serve the old certificate.
    - name: Wait until the cluster is healthy, or stop (accept_degraded=true overrides this)
      mail.ha.run_playbook: &gate
        playbooks: ["{{ cluster_gate_playbook | default(playbook_dir ~ '/check-health.yml') }}"]
      retries: "{{ __renew_retries | default(3) }}"
      delay: 20
      timeout: 0
      changed_when: false
      when: __renew_node.due and __renew_gated and 'reload-pending' not in __certificates_files

    - name: Take or confirm the cluster lock
      ansible.builtin.import_tasks: tasks/lock.yml
      vars: {lock_operation: renew-certificates.yml, lock_needs_majority: "{{ __renew_gated }}"}
      when: __renew_node.due

    - name: Renew the certificates and reload the daemons
      ansible.builtin.include_role:
        name: certificates
        tasks_from: renew
      when: __renew_node.due

- name: 3. Check the result
  hosts: loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Release the cluster lock
      ansible.builtin.import_tasks: tasks/unlock.yml
      when: __renew_nodes | length > 0

    - name: Give the result to the next job
      ansible.builtin.set_stats:
        data:
          renew_certificates_result: {due: "{{ __renew_nodes }}"}
      run_once: true

    - name: Wait until the cluster is healthy
      mail.ha.run_playbook: *gate
      retries: "{{ __renew_retries | default(3) }}"
      delay: 20
      run_once: true
      timeout: 0
      changed_when: false
      when: __renew_nodes | length > 0 and not (ansible_check_mode or accept_degraded | default(false) | bool)

# Last, so that a fault of the witness cannot keep the cluster's certificates from being renewed.
- name: 4. Renew the certificate of the witness
  hosts: "{{ groups['witnesses'] | default([]) or '!all' }}" # no warning where there is no such group
  gather_facts: false
  ignore_unreachable: true
  vars:
    mail_address: "{{ mail_witness.address }}"
  tasks:
    - name: Renew it if it is due
      ansible.builtin.include_tasks: tasks/on-witness.yml
      vars: {__witness_tasks: renew-witness.yml}
      when: __is_witness
