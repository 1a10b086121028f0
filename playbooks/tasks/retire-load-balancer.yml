# Before any other change. A former load balancer that still ran the VIPs' instances would stop hearing the others,
# take the VIPs, and pass clients to mail servers that no longer trust it.
- name: Check whether this node was a load balancer
  ansible.builtin.stat:
    path: /usr/local/lib/ha-mail/haproxy-reload
    get_attributes: false
    get_checksum: false
    get_mime: false
  register: __retire_haproxy
  ignore_unreachable: true
  any_errors_fatal: false

- name: Retire the load balancer
  ansible.builtin.include_tasks:
    file: remove-load-balancer.yml
    apply: {tags: [always]}
  when: __retire_haproxy.stat.exists | default(false)
