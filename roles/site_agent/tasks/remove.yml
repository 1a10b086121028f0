# For a site that goes on alone. The replicator and the queue journal must no longer know the other site.
- name: Forget the record of the active site
  ansible.builtin.command: /usr/local/lib/ha-mail/site leave {{ '--check' if ansible_check_mode else '' }}
  check_mode: false
  changed_when: true
  run_once: true

- name: Stop the site agent
  mail.ha.deploy:
    state: absent
    units:
      - {name: [ha-mail-site-tunnel.service, ha-mail-site.service]}

- name: Remove the gate
  ansible.builtin.command: /usr/local/lib/ha-mail/site open
  changed_when: true

- name: Delete the record that the running agents wrote again
  ansible.builtin.command: /usr/local/lib/ha-mail/site leave
  changed_when: true
  run_once: true

- name: Remove the files of the site agent
  mail.ha.deploy:
    state: absent
    removes: /etc/ha-mail/site.json
    files:
      - {path: [/etc/ha-mail/site.json, /etc/ha-mail/site-tunnel.conf, /etc/ha-mail/tls/reload.d/site]}
      - {path: [/etc/systemd/system/ha-mail-site.service, /etc/systemd/system/ha-mail-site-tunnel.service]}
      - {path: '/var/lib/ha-mail-site/{item}', each: [replayed, record, closed], purge: true}
      - {path: /run/ha-mail-site, state: directory, purge: true}
