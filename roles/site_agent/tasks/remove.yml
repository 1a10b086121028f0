# For a site that goes on alone. The replicator and the queue journal must no longer know the other site.
- name: Forget the record of the active site
  ansible.builtin.command: /usr/local/lib/ha-mail/site leave {{ '--check' if ansible_check_mode else '' }}
  check_mode: false
  changed_when: true
  run_once: true

- name: Stop the site agent
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: stopped
    enabled: false
  loop: [ha-mail-site-tunnel.service, ha-mail-site.service]
  register: __site_agent_stopped
  failed_when: __site_agent_stopped is failed and 'Could not find' not in __site_agent_stopped.msg

- name: Remove the gate
  ansible.builtin.command: /usr/local/lib/ha-mail/site open
  changed_when: true

- name: Delete the record that the running agents wrote again
  ansible.builtin.command: /usr/local/lib/ha-mail/site leave
  changed_when: true
  run_once: true

- name: Remove the files of the site agent
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop:
    - /etc/ha-mail/tls/reload.d/site
    - /etc/ha-mail/site-tunnel.conf
    - /etc/systemd/system/ha-mail-site.service
    - /etc/systemd/system/ha-mail-site-tunnel.service
    - /run/ha-mail-site
    - /var/lib/ha-mail-site/closed
    - /var/lib/ha-mail-site/record
    - /var/lib/ha-mail-site/replayed
    - /etc/ha-mail/site.json
