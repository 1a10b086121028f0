- name: Check whether the user that owns the mailboxes exists
  ansible.builtin.getent:
    database: passwd
    key: "{{ mail_store_user }}"
    fail_key: false

# A package's user could otherwise take an id below 1000 that the site has chosen.
- name: Create the owner of the mailboxes
  mail.ha.deploy:
    groups:
      - {name: "{{ mail_store_group }}", gid: "{{ mail_store_gid }}"}
    users:
      - name: "{{ mail_store_user }}"
        uid: "{{ mail_store_uid }}"
        group: "{{ mail_store_group }}"
        # usermod refuses to change the home of a user that has processes.
        home: "{{ (ansible_facts['getent_passwd'][mail_store_user] or {4: mail_store_path})[4] }}"
        shell: /usr/sbin/nologin
