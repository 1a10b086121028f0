# Takes __witness_member_state, and sets __witness_result.
- name: Reconcile this member with the cluster
  mail.ha.witness_member:
    state: "{{ __witness_member_state }}"
    member: "{{ __witness_self }}"
    members: "{{ witness_members }}"
    candidates: "{{ witness_candidates }}"
    client_port: "{{ witness_client_port }}"
    peer_port: "{{ witness_peer_port }}"
    unit: "{{ __witness_unit }}"
    data_dir: "{{ __witness_data_dir }}"
    first_start_file: "{{ __witness_first_start_file }}"
    tls_dir: "{{ __witness_tls_dir }}"
  register: __witness_result
