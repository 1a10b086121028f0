# Needs LAYOUT=two-sites with WITNESS=1, and both sites set up.
- name: Verify the witness etcd from the running members
  hosts: witnesses:databases
  gather_facts: false
  tasks:
    - name: The lab has a witness
      ansible.builtin.assert:
        that: __witnessed
        fail_msg: Found no mail_witness, expected LAYOUT=two-sites and WITNESS=1 in the environment.

    - name: All three members work
      ansible.builtin.include_role:
        name: witness
        tasks_from: health
      when: __is_witness_member

    - name: Read through the JSON gateway of each member, as the site agents do
      ansible.builtin.uri:
        url: https://{{ item.fqdn }}:{{ witness_client_port }}/v3/kv/range
        method: POST
        body: {key: "{{ '/verify' | b64encode }}"}
        body_format: json
        client_cert: /etc/ha-mail/tls/node.crt
        client_key: /etc/ha-mail/tls/node.key
        ca_path: /etc/ha-mail/tls/ca.crt
      loop: "{{ witness_members }}"
      register: verify_reads
      when: not __is_witness

    - name: They are one cluster
      ansible.builtin.assert:
        that: verify_reads.results | map(attribute='json.header.cluster_id') | unique | length == 1
      when: not __is_witness

    - name: Without a certificate neither port says anything
      ansible.builtin.uri:
        url: https://{{ witness_members[-1].fqdn }}:{{ item }}
        ca_path: /etc/ha-mail/tls/ca.crt
      register: verify_anonymous
      failed_when: verify_anonymous.status != -1 or 'certificate required' not in verify_anonymous.msg
      loop: ["{{ witness_client_port }}/health", "{{ witness_peer_port }}/members"]
      when: __is_witness_member

- name: Verify that a member that lost its data joins under a new id
  hosts: witnesses
  gather_facts: false
  tasks:
    - name: Read the member's id
      ansible.builtin.command: &status
        argv: [sh, -c, "set -a; . /etc/ha-mail/witness.env; exec etcdctl endpoint status --write-out json"]
      changed_when: false
      register: verify_before

    - name: Stop the member
      ansible.builtin.systemd_service:
        name: ha-mail-witness.service
        state: stopped

    - name: Delete its data
      ansible.builtin.file:
        path: /var/lib/ha-mail-witness
        state: absent

    - name: Try to start it, and Debian's own unit
      ansible.builtin.systemd_service:
        name: "{{ item }}"
        state: started
      loop: [ha-mail-witness.service, etcd.service]

    - name: Neither runs
      ansible.builtin.command: # noqa: command-instead-of-module
        argv: [systemctl, is-active, ha-mail-witness.service, etcd.service]
      changed_when: false
      register: verify_units
      failed_when: verify_units.stdout_lines != ['inactive', 'inactive']

    - name: Apply the role
      ansible.builtin.include_role:
        name: witness

    - name: All three members work again
      ansible.builtin.include_role:
        name: witness
        tasks_from: health

    - name: Read the member's id again
      ansible.builtin.command: *status
      changed_when: false
      register: verify_after

    - name: It is a new member of the same cluster
      ansible.builtin.assert:
        that:
          - verify_new.cluster_id == verify_old.cluster_id
          - verify_new.member_id != verify_old.member_id
      vars:
        verify_old: "{{ (verify_before.stdout | from_json)[0].Status.header }}"
        verify_new: "{{ (verify_after.stdout | from_json)[0].Status.header }}"
