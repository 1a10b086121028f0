- name: Restart mta_sts
  ansible.builtin.systemd_service:
    name: ha-mail-tls-policy.service
    state: restarted
