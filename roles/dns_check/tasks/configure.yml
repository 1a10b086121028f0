- name: Write the configuration and the units of the DNS check
  ansible.builtin.template:
    src: "{{ item | basename }}.j2"
    dest: "{{ item }}"
    owner: root
    group: root
    mode: '0644'
  loop:
    - /etc/ha-mail/dns-check.json
    - /etc/systemd/system/ha-mail-dns-check.service
    - /etc/systemd/system/ha-mail-dns-check.timer
  register: __dns_check_files

- name: Start the timer of the DNS check
  ansible.builtin.systemd_service:
    name: ha-mail-dns-check.timer
    state: started
    enabled: true
    daemon_reload: true
  when: not ansible_check_mode or __dns_check_files is not changed
