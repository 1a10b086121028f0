# Sets up the host mail_witness, which holds the third member of the etcd that two sites share. Part of site.yml.
# Either site's inventory gives the same result. If the host is unreachable, this only warns.
- name: Check the release and the secrets
  ansible.builtin.import_playbook: check-release.yml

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
