- name: Send mail and log in through the node
  mail.ha.mail_path_check:
    probes: "{{ item.probes }}"
    password: "{{ __rollout_password }}"
    server_name: "{{ mail_service_name }}"
    certificates: "{{ __service_certificates }}"
    timeout: "{{ __rollout_check_seconds }}"
    retry_seconds: "{{ __rollout_retry_seconds | default(omit) }}"
  delegate_to: "{{ item.source | default(inventory_hostname) }}" # an empty loop has no item
  loop: >-
    {{ __rollout_node | combine({'reachable': __rollout_reachable})
       | mail.ha.rollout_probes(__rollout_role, __rollout_state.held_seats, __rollout_expected | default(none)) }}
  loop_control:
    label: "from {{ item.source }}"
  register: __rollout_checked
  failed_when: false # the verdict counts a probe that did not run as failed
  ignore_unreachable: true
  any_errors_fatal: false
