# Thanks to the unit's drop-in, bricks and clients keep running while glusterd restarts; only management pauses.
- name: Restart mail_store
  ansible.builtin.systemd_service:
    name: glusterd.service
    state: restarted
    daemon_reload: true
  # In check mode the package may not be installed, and then there is no service.
  when: not ansible_check_mode or __mail_store_install is not changed

- name: Restart mail_store health
  ansible.builtin.systemd_service:
    name: mail-store-health.service
    state: restarted
    daemon_reload: true

- name: Restart mail_store remedy
  ansible.builtin.systemd_service:
    name: mail-store-remedy.service
    state: restarted
    daemon_reload: true

- name: Restart mail_store disk
  ansible.builtin.systemd_service:
    name: mail-store-disk.service
    state: restarted
    daemon_reload: true

- name: Restart mail_store reserve
  ansible.builtin.systemd_service:
    name: mail-store-reserve.service
    state: restarted
    daemon_reload: true
