# Dovecot's configuration names this user, so it has to be there before.
- name: Create the user that has mailboxes copied
  ansible.builtin.user:
    name: ha-mail-replicator
    system: true
    home: /var/lib/ha-mail-replicator
    create_home: false
    shell: /usr/sbin/nologin

- name: Read from /etc/fstab where the disk of the mailboxes belongs
  ansible.builtin.command:
    argv: [findmnt, --fstab, --noheadings, --output, TARGET, --target, "{{ mail_store_path }}"]
  register: __mail_store_wanted
  # On a busy node Ansible can lose the output of a slow command, which would skip the check below.
  until: __mail_store_wanted.rc != 0 or __mail_store_wanted.stdout | length > 0
  changed_when: false
  check_mode: false
  failed_when: false

- name: Read whether the mail disk in /etc/fstab is mounted
  ansible.builtin.command:
    argv: [mountpoint, --quiet, "{{ __mail_store_wanted.stdout | trim }}"]
  register: __mail_store_there
  changed_when: false
  check_mode: false
  when: __mail_store_wanted.stdout | trim not in ['', '/']
  failed_when: false # the next task fails, and says why

- name: Check that the mail disk is mounted
  ansible.builtin.assert:
    that: __mail_store_there.rc | default(0) == 0
    fail_msg: >-
      /etc/fstab has a disk for {{ __mail_store_wanted.stdout | trim }}, and it is not mounted, expected it there,
      because the mailboxes belong on it. Mount it, and run this again.
    quiet: true

- name: Create the directory of the mailboxes
  ansible.builtin.file:
    path: "{{ mail_store_path }}"
    state: directory
    owner: "{{ mail_store_user }}"
    group: "{{ mail_store_group }}"
    mode: '0750'

# Whoever finds another mark, or none, knows that this is not the disk that held the mailboxes.
- name: Mark this copy
  ansible.builtin.copy:
    content: "{{ (inventory_hostname ~ now(utc=true)) | to_uuid }}\n"
    dest: "{{ mail_store_path }}/.copy"
    force: false
    owner: root
    group: "{{ mail_store_group }}"
    mode: '0640'

- name: Let systemd read the changed units
  ansible.builtin.systemd_service:
    daemon_reload: true
  when: not ansible_check_mode
