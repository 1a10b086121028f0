# Feeds __directory_stores. Also outside --limit; a node that is down or hangs must not block a repair.
- name: Read which directory the mail stores belong to
  mail.ha.mail_store_identity:
    paths: "{{ hostvars[__directory_store_node].__directory_store.paths }}"
    brick: "{{ hostvars[__directory_store_node].__directory_store.brick or omit }}"
    list_homes: "{{ __directory_list_homes | default(directory_adopt_stores != '') }}"
  delegate_to: "{{ __directory_store_node }}"
  loop: "{{ __directory_store_nodes | default([]) }}"
  loop_control:
    loop_var: __directory_store_node
  vars:
    ansible_ssh_timeout: 5
  timeout: "{{ directory_timeout }}"
  run_once: true
  register: __directory_stores_read
  ignore_unreachable: true
  ignore_errors: true # failed_when does not apply to a timeout
