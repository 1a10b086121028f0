- name: Deploy the member of the witness etcd
  mail.ha.deploy:
    state: "{{ __witness_state | default('present') }}"
    removes: "{{ __witness_env_file }}"
    packages: "{{ witness_packages }}"
    files:
      - {path: "{{ __witness_env_file }}", template: witness.env.j2}
      - path: "{{ __witness_data_dir }}"
        state: absent
        purge: true
        when: "{{ __witness_state | default('present') == 'absent' }}"
      # Left by an interrupted first start.
      - {path: "{{ __witness_first_start_file }}", state: absent}
      - {path: "{{ __witness_unit_dir }}/{{ __witness_unit }}", template: ha-mail-witness.service.j2}
    units:
      # reconcile.yml starts and restarts it when the cluster allows that.
      - {name: "{{ __witness_unit }}", state: unmanaged, enabled: true}
  register: __witness_deployed
