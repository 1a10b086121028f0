- name: Query the agent's status at the address that the load balancers use
  ansible.builtin.uri:
    url: "http://{{ __node_agent_authority }}/status"
    timeout: 5
  vars:
    __node_agent_host: "{{ '[' ~ node_agent_address ~ ']' if ':' in node_agent_address else node_agent_address }}"
    __node_agent_authority: "{{ __node_agent_host }}:{{ node_agent_port }}"
  register: __node_agent_answer
  until: __node_agent_answer.status == 200
  retries: 10
  delay: 1
  failed_when: false # the next task fails, and says what to do

- name: Check that the agent reports a valid state and all services
  ansible.builtin.assert:
    that:
      - __node_agent_answer.status == 200
      - __node_agent_answer.json.state in ['ready', 'drain', 'maint']
      - __node_agent_answer.json.services.keys() | sort == node_agent_services | sort
    quiet: true
    fail_msg: >-
      The agent on {{ inventory_hostname }} ({{ node_agent_address }} port {{ node_agent_port }}) answered
      '{{ __node_agent_answer.json | default(__node_agent_answer.msg) }}'; expected were a state (ready, drain, maint) and
      the services {{ node_agent_services | join(', ') }}. Look at: journalctl -u ha-mail-agent; an invalid state is set
      right with /usr/local/lib/ha-mail/maintenance exit (or enter drain|maint).
