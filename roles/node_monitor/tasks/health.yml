# Only whether they answer: a check that fails is not a fault of this role.
- name: Check that prometheus-node-exporter and ha-mail-health answer; if not, see their journals
  ansible.builtin.uri:
    url: https://{{ __node_monitor_host }}:{{ node_monitor_ports[__node_monitor_port] }}/metrics
    ca_path: /etc/ha-mail/tls/ca.crt
    client_cert: /etc/ha-mail/tls/node.crt
    client_key: /etc/ha-mail/tls/node.key
    use_proxy: false
    timeout: 10
  loop: [node_exporter, node_monitor]
  loop_control:
    loop_var: __node_monitor_port
  register: __node_monitor_answer
  until: __node_monitor_answer.status | default(0) == 200
  retries: 10
  delay: 1
