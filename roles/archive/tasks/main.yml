- name: Configure the archive
  ansible.builtin.import_tasks: configure.yml

# sshd refuses a locked account.
- name: Let the auditors log in with their keys
  ansible.builtin.user:
    name: ha-mail-archive
    password: '*'
    create_home: false

- name: Create the archive, or restore it from the second copy; see "journalctl -ft ha-mail-archive" for progress
  ansible.builtin.command:
    cmd: /usr/local/lib/ha-mail/archive init
    creates: "{{ archive_path }}/state/ready"

- name: Sign the archive with its new key
  ansible.builtin.command: /usr/local/lib/ha-mail/archive adopt-key
  register: __archive_adopted
  changed_when: __archive_adopted.stdout != ''
  when: archive_former_keys | length > 0

- name: Start the archive
  mail.ha.deploy:
    units:
      - {name: [ha-mail-archive.service, ha-mail-archive-nightly.timer]}
    # For the two tasks above.
    probes:
      - grep -q '^ha-mail-archive:[*]:' /etc/shadow
      - test -e {{ archive_path | quote }}/state/ready

- name: Apply pending changes now
  ansible.builtin.meta: flush_handlers

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
