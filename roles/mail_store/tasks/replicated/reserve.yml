# In check mode, a unit that does not exist yet cannot be started.
- name: Start the service that keeps a reserve of disk space
  ansible.builtin.systemd_service:
    name: mail-store-reserve.service
    enabled: true
    state: started
  when: not ansible_check_mode or __mail_store_written is not changed

- name: Find changes that the running mail-store-reserve has not read
  mail.ha.unit_outdated_info:
    unit: mail-store-reserve.service
    files:
      - /usr/local/lib/ha-mail/mail-store-reserve
      - /etc/ha-mail/mail-store.conf
      - /etc/systemd/system/mail-store-reserve.service
    since: start
  register: __mail_store_reserve_outdated
  changed_when: __mail_store_reserve_outdated.files | length > 0
  notify: Restart mail_store reserve
