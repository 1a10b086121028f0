- name: Deploy glusterd
  mail.ha.deploy:
    files:
      # The brick's root is the volume's root, so it belongs to the owner of the mailboxes.
      - path: "{{ mail_store_gluster_brick_path }}"
        state: directory
        owner: "{{ mail_store_user }}"
        group: "{{ mail_store_group }}"
        mode: '0750'
      - {path: /etc/glusterfs/, template: glusterd.vol.j2}
      - {path: /etc/systemd/system/glusterd.service.d, state: directory}
      - {path: /etc/systemd/system/glusterd.service.d/ha-mail.conf, template: glusterd-drop-in.conf.j2}
    units:
      # The drop-in keeps bricks and clients running during a restart.
      - name: glusterd.service
        restart_on: [/etc/glusterfs/glusterd.vol, /etc/systemd/system/glusterd.service.d/ha-mail.conf]
  register: __mail_store_glusterd

- name: Set up the volume
  ansible.builtin.include_tasks: shared/volume.yml

- name: Mount the volume, and deploy the services that watch it
  mail.ha.deploy:
    programs: [mail-store-disk, mail-store-locks, mail-store-sample, mail-store-unfinished]
    files:
      - {path: /usr/local/lib/ha-mail/, src: [mail-store-guard, mail-store-remedy], mode: '0755'}
      - {path: /etc/ha-mail/health.d, state: directory}
      # The node gets no sessions while its brick's disk hangs.
      - path: [/etc/ha-mail/health.d/postfix, /etc/ha-mail/health.d/dovecot]
        src: disk-hangs
        mode: '0755'
        when: "{{ __mail_store_has_copy }}"
      - path: /etc/systemd/system/
        template:
          - mail-store.service.j2
          - mail-store-disk.service.j2
          - mail-store-remedy.service.j2
          - mail-store-sample.service.j2
          - mail-store-sample.timer.j2
    units:
      - {name: mail-store.service}
      - name: mail-store-remedy.service
        restart_on:
          - /etc/ha-mail/mail-store.conf
          - /etc/systemd/system/mail-store-remedy.service
          - /usr/local/lib/ha-mail/mail-store-remedy
      - name: mail-store-disk.service
        restart_on:
          - /etc/ha-mail/mail-store.conf
          - /etc/systemd/system/mail-store-disk.service
          - /usr/local/lib/ha-mail/mail-store-disk
        when: "{{ __mail_store_has_copy }}"
      - {name: mail-store-sample.timer, when: "{{ __mail_store_has_copy }}"}
