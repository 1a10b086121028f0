- name: Check for GlusterFS from an earlier configuration
  ansible.builtin.stat:
    path: /etc/systemd/system/mail-store.service
    get_checksum: false
  register: __mail_store_gluster_before

# What is on the bricks stays, for whoever wants to look at it once more.
- name: Take GlusterFS out of service
  when: __mail_store_gluster_before.stat.exists
  block:
    - name: Stop GlusterFS
      mail.ha.deploy:
        units:
          - {name: [mail-store-sample.timer, mail-store-disk.service, mail-store-remedy.service], state: stopped}
          - {name: [mail-store.service, glusterd.service], state: stopped}

    # They outlive glusterd.
    - name: Stop the brick and self-heal processes
      ansible.builtin.command:
        argv: [pkill, --exact, 'glusterfsd?']
      register: __mail_store_bricks
      changed_when: __mail_store_bricks.rc == 0
      failed_when: __mail_store_bricks.rc > 1

    # The unit that was looked for is the last one, so that a run that was cut off does the rest the next time.
    - name: Remove its units
      mail.ha.deploy:
        files:
          - state: absent
            path:
              - /etc/ha-mail/health.d/postfix
              - /etc/ha-mail/health.d/dovecot
              - /etc/systemd/system/mail-store-sample.timer
              - /etc/systemd/system/mail-store-sample.service
              - /etc/systemd/system/mail-store-disk.service
              - /etc/systemd/system/mail-store-remedy.service
              - /etc/systemd/system/mail-store.service
