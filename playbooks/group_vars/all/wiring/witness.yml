witness_members: "{{ __witness_members }}"
witness_candidates: "{{ __witness_databases if __witnessed else [] }}"
witness_client_port: "{{ mail_ports.witness_client }}"
witness_peer_port: "{{ mail_ports.witness_peer }}"
__is_witness: "{{ __witnessed and inventory_hostname == mail_witness.name }}"
__is_witness_member: "{{ inventory_hostname in __witness_members | map(attribute='name') }}"

# For the witness host (playbooks/witness.yml). Only from mail_sites, and sorted, so that both inventories agree.
__witness_databases: "{{ mail_sites | map(attribute='databases') | combine | mail.ha.named_addresses(mail_internal_domain) }}"
__witness_clients: >-
  {{ (mail_sites | map(attribute='mailservers') + mail_sites | map(attribute='databases')) | combine
     | mail.ha.named_addresses(mail_internal_domain) }}
__witness_host_flows:
  - {name: clients of the witness, from: "{{ __witness_clients | map(attribute='address') | list }}", to: [all],
     ports: ["{{ mail_ports.witness_client }}"]}
  - {name: members of the witness, from: "{{ __witness_members | map(attribute='address') | list }}", to: [all],
     ports: ["{{ mail_ports.witness_peer }}"]}

# What this role adds to health, gate and drift (roles/cluster_gate/README.md).
__witness_registers:
  - groups: [databases]
    enabled: "{{ __is_witness_member }}"
    commands:
      - name: witness etcd
        argv: [sh, -c, "set -a; . /etc/ha-mail/witness.env; exec etcdctl --command-timeout=3s endpoint health"]
        remedy: This member is stopped or has no quorum. Run mail.ha.site with --tags witness, which says what is missing.
