- name: Create the owner of the mailboxes
  ansible.builtin.import_tasks: before_packages.yml

- name: Deploy the mail store
  mail.ha.deploy:
    packages: "{{ __mail_store_packages }}"
    users:
      # Role dovecot needs it, and runs before role replicator.
      - name: ha-mail-replicator
        home: /var/lib/ha-mail-replicator
        shell: /usr/sbin/nologin
        when: "{{ __mail_store_local_paths | length > 0 }}"
    programs: "{{ ['mail-store-probe'] + (['mail-store-reserve'] if __mail_store_kind == 'local' else []) }}"
    files:
      - path: "{{ __mail_store_local_paths }}"
        state: directory
        owner: "{{ mail_store_user }}"
        group: "{{ mail_store_group }}"
        mode: '0750'
      # The disk's identity. Another one, or none, shows that this is not the disk that held the mailboxes.
      - path: '{item}/.copy'
        each: "{{ __mail_store_local_paths }}"
        content: "{{ (inventory_hostname ~ now(utc=true)) | to_uuid }}\n"
        force: false
        group: "{{ mail_store_group }}"
        mode: '0640'
      - {path: [/etc/ha-mail, /usr/local/lib/ha-mail, /etc/systemd/system/dovecot.service.d], state: directory}
      - {path: /etc/ha-mail/, template: mail-store.conf.j2}
      - {path: /etc/systemd/system/dovecot.service.d/mail-store.conf, template: dovecot-drop-in.conf.j2}
      - {path: /etc/systemd/system/, template: [mail-store-health.service.j2, mail-store-health.socket.j2]}
      - path: /etc/systemd/system/
        template: mail-store-reserve.service.j2
        when: "{{ __mail_store_kind == 'local' }}"
    units:
      - {name: mail-store-health.socket}
      - name: mail-store-health.service
        state: unmanaged
        restart_on:
          - /etc/ha-mail/mail-store.conf
          - /etc/systemd/system/mail-store-health.service
          - /usr/local/lib/ha-mail/mail-store-probe
      - name: mail-store-reserve.service
        restart_on:
          - /etc/ha-mail/mail-store.conf
          - /etc/systemd/system/mail-store-reserve.service
          - /usr/local/lib/ha-mail/mail-store-reserve
        when: "{{ __mail_store_kind == 'local' }}"
    probes: "{{ [__mail_store_mount_check] if __mail_store_local_paths else [] }}"
  register: __mail_store_deployed
