- name: Write the socket unit of the TLS policy table
  ansible.builtin.copy:
    src: ha-mail-tls-policy.socket
    dest: /etc/systemd/system/ha-mail-tls-policy.socket
    owner: root
    group: root
    mode: '0644'

- name: Write the service unit of the TLS policy table
  ansible.builtin.template:
    src: ha-mail-tls-policy.service.j2
    dest: /etc/systemd/system/ha-mail-tls-policy.service
    owner: root
    group: root
    mode: '0644'
  register: __mta_sts_unit

- name: Start the TLS policy table
  ansible.builtin.systemd_service:
    name: ha-mail-tls-policy.service
    state: started
    enabled: true
    daemon_reload: true
  when: not ansible_check_mode or __mta_sts_unit is not changed

- name: Find changes that the running TLS policy table has not read
  mail.ha.unit_outdated_info:
    unit: ha-mail-tls-policy.service
    files:
      - /usr/local/lib/ha-mail/tls-policy
      - /etc/systemd/system/ha-mail-tls-policy.service
      - /etc/ssl/certs/ca-certificates.crt
    since: start
  register: __mta_sts_outdated
  changed_when: __mta_sts_outdated.files | length > 0
  notify: Restart mta_sts
