# Sets up the host mail_witness, which holds the third member of the etcd that two sites share. Part of site.yml.
# Either site's inventory gives the same result. An unreachable host fails this playbook; site.yml only warns.
- name: Check the release and the secrets
  ansible.builtin.import_playbook: check-release.yml

- name: Require the witness if it is the only job of this run
  hosts: "{{ groups['witnesses'] | default([]) or '!all' }}"
  gather_facts: false
  tags: [witness]
  tasks:
    - name: Note whether the witness is required
      ansible.builtin.set_fact:
        __witness_required: "{{ not __witness_optional | default(false) }}"

- name: The witness of the two sites
  hosts: "{{ groups['witnesses'] | default([]) or '!all' }}" # no warning where there is no such group
  gather_facts: false
  ignore_unreachable: true
  tags: [witness]
  # In place of the wiring, which describes the inventory's own site.
  vars:
    mail_address: "{{ mail_witness.address }}"
    base_hosts: "{{ (__witness_clients + __witness_members) | unique }}"
    base_nameservers: []
    base_ntp_servers: []
    host_firewall_rules: >-
      {{ (__flows_of_administrators + __witness_host_flows)
         | mail.ha.firewall_rules(inventory_hostname, groups, hostvars, mail_admin_networks) }}
  tasks:
    - name: Set up the witness
      ansible.builtin.include_tasks: tasks/on-witness.yml
      vars: {__witness_tasks: set-up-witness.yml}
      when: __is_witness
