- name: Check every port and the queue manager
  ansible.builtin.command:
    argv: >-
      {{ ['/usr/local/lib/ha-mail/check-postfix'] + postfix_services | mail.ha.port_options(postfix_ports)
         + ['--health=' ~ postfix_ports.health_postfix, '--certificate=/etc/ha-mail/tls/service.crt']
         + (['--milters'] if postfix_internet else []) }}
  register: __postfix_health
  until: __postfix_health is success
  retries: 10
  delay: 1
  changed_when: false
  when: not ansible_check_mode
