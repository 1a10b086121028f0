- name: Try and write the configuration of Unbound
  ansible.builtin.template:
    src: ha-mail.conf.j2
    dest: /etc/unbound/ha-mail.conf
    owner: root
    group: root
    mode: '0644'
    validate: /usr/local/lib/ha-mail/unbound-setup try %s

- name: Make Unbound the node's only name server
  ansible.builtin.command: /usr/local/lib/ha-mail/unbound-setup {{ 'preview' if ansible_check_mode else 'on' }}
  register: __unbound_switch
  changed_when: __unbound_switch.stdout == 'changed'
  check_mode: false
  when: not ansible_check_mode or __unbound_units is not changed

- name: Find changes that the running Unbound and its watchdog have not read
  mail.ha.unit_outdated_info:
    unit: "{{ item.unit }}"
    files: "{{ item.files }}"
    since: start
  loop:
    - unit: unbound.service
      files: [/etc/unbound/ha-mail.conf, /etc/systemd/system/unbound.service.d/ha-mail.conf, /usr/share/dns/root.key]
    - unit: ha-mail-unbound-watchdog.service
      files: [/usr/local/lib/ha-mail/unbound-watchdog, /etc/systemd/system/ha-mail-unbound-watchdog.service]
  loop_control:
    label: "{{ item.unit }}"
  register: __unbound_outdated
  changed_when: __unbound_outdated.files | length > 0
  notify: Restart unbound
