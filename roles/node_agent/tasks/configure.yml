- name: Write the units
  ansible.builtin.template:
    src: "{{ __node_agent_unit }}.j2"
    dest: /etc/systemd/system/{{ __node_agent_unit }}
    owner: root
    group: root
    mode: '0644'
  loop: [ha-mail-agent.socket, ha-mail-agent.service]
  loop_control:
    loop_var: __node_agent_unit
  register: __node_agent_units
  notify: Restart node_agent

# Only the socket is started; the first request starts the agent.
- name: Start the agent's socket
  ansible.builtin.systemd_service:
    name: ha-mail-agent.socket
    state: started
    enabled: true
    daemon_reload: true # needed too if an earlier run stopped right after it wrote the unit
  register: __node_agent_started
  # In check mode on a bare node the unit does not exist, so it cannot be started.
  when: not ansible_check_mode or __node_agent_units is not changed

# Finds changes that the daemon has not read: those of a run that was killed before its handlers, and those made by hand.
- name: Find changes that the running ha-mail-agent has not read
  mail.ha.unit_outdated_info:
    unit: ha-mail-agent.service
    files: [/usr/local/lib/ha-mail/maintenance, /etc/systemd/system/ha-mail-agent.*]
    since: start
  register: __node_agent_outdated
  changed_when: __node_agent_outdated.files | length > 0
  notify: Restart node_agent
