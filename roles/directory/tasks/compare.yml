# For plays on other hosts than the databases. Sets __directory_verdict, which is empty if no database answers.
- name: Read the mail stores
  ansible.builtin.import_tasks: read_stores.yml

- name: Compare the directory with the mail stores
  mail.ha.mail_directory_identity:
    socket_directory: "{{ directory_socket_directory }}"
    port: "{{ directory_port }}"
    timeout: "{{ directory_timeout }}"
    stores: "{{ __directory_stores }}"
    holders: "{{ __directory_holders | default({}) }}"
    adopt: "{{ directory_adopt_stores }}"
  become: true
  become_user: postgres
  delegate_to: "{{ __directory_database }}"
  loop: "{{ __directory_database_nodes | default([]) }}"
  loop_control:
    loop_var: __directory_database
    break_when: __directory_compared.leader | default(false)
  vars:
    ansible_ssh_timeout: 5
  run_once: true
  register: __directory_compared
  ignore_unreachable: true
  ignore_errors: true # a bare node has no user postgres, and failed_when does not apply to that

- name: Take the answer of the leader, or else of a replica
  ansible.builtin.set_fact:
    __directory_verdict: >-
      {{ __directory_compared.results | default([]) | selectattr('identity', 'defined') | list | last | default({}) }}
