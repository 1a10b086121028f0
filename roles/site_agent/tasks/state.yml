# Sets __site_mode on any node of the cluster: its own mode, or that of the first agent of its site that answers.
- name: Ask for the mode of the site
  ansible.builtin.uri:
    url: https://{{ __site_agent_node }}.{{ site_agent_domain }}:{{ site_agent_ports.site_agent }}/status
    ca_path: /etc/ha-mail/tls/ca.crt
    client_cert: /etc/ha-mail/tls/node.crt
    client_key: /etc/ha-mail/tls/node.key
    return_content: true
    use_proxy: false
    timeout: 5
  loop: "{{ __site_agent_nodes | select('equalto', inventory_hostname) | list or __site_agent_nodes }}"
  loop_control:
    loop_var: __site_agent_node
    break_when: __site_agent_answers.status | default(0) == 200
  register: __site_agent_answers
  check_mode: false
  failed_when: false # a node without an agent serves nothing
  vars:
    __site_agent_nodes: "{{ site_agent_own.mailservers | combine(site_agent_own.databases) | sort }}"

- name: Remember the mode of the site
  ansible.builtin.set_fact:
    __site_mode: "{{ __site_agent_state.mode | default('closed') }}"
    __site_state: "{{ __site_agent_state }}"
  vars:
    __site_agent_state: >-
      {{ __site_agent_answers.results | selectattr('status', 'defined') | selectattr('status', 'equalto', 200)
         | map(attribute='content') | map('from_json') | first | default({}) }}
