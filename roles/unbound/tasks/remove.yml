# Must run before role resolver, which needs the port.
- name: Return from Unbound to the former name servers
  ansible.builtin.command:
    cmd: /usr/local/lib/ha-mail/unbound-setup off
    removes: /usr/local/lib/ha-mail/unbound-setup
  register: __unbound_removed

- name: Remove the files of Unbound # noqa: no-handler
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop:
    - /etc/default/unbound
    - /etc/unbound/ha-mail.conf
    - /etc/systemd/system/ha-mail-unbound-watchdog.service
    - /etc/systemd/system/unbound.service.d/ha-mail.conf
    - /etc/systemd/system/unbound.socket
    - /usr/local/lib/ha-mail/check-unbound
    - /usr/local/lib/ha-mail/unbound-watchdog
    - /usr/local/lib/ha-mail/unbound-setup
  when: __unbound_removed is changed

- name: Read the restored name servers, for role base # noqa: no-handler
  ansible.builtin.setup:
    gather_subset: ['!all', '!min', dns]
  when: __unbound_removed is changed
