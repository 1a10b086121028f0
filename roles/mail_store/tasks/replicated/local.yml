# Dovecot's configuration names this user, so it has to be there before.
- name: Create the user that has mailboxes copied
  ansible.builtin.user:
    name: ha-mail-replicator
    system: true
    home: /var/lib/ha-mail-replicator
    create_home: false
    shell: /usr/sbin/nologin

# The disk may belong on a parent directory, which findmnt --fstab --target does not find.
- name: Look for a mail disk in /etc/fstab that is not mounted
  ansible.builtin.shell: |
    path=$(realpath --canonicalize-missing -- {{ mail_store_path | quote }}) || exit
    until [ "$path" = / ] || mountpoint --quiet "$path"; do
        findmnt --fstab --noheadings --output TARGET --mountpoint "$path" && exit 3
        path=$(dirname "$path")
    done
  register: __mail_store_unmounted
  changed_when: false
  check_mode: false
  failed_when: __mail_store_unmounted.rc not in [0, 3]

- name: Check that the mail disk is mounted
  ansible.builtin.assert:
    that: __mail_store_unmounted.rc == 0
    fail_msg: >-
      /etc/fstab has a disk for {{ __mail_store_unmounted.stdout | trim }}, and it is not mounted, expected it there,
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
