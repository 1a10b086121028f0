---
- name: Look for the spool of moves into and out of Junk
  ansible.builtin.stat:
    path: "{{ __dovecot_junk_spool }}"
    get_checksum: false
  register: __dovecot_old_spool

- name: Stop training rspamd
  ansible.builtin.systemd_service:
    name: ha-mail-junk-learning.{{ item }}
    state: stopped
    enabled: false
  loop: [timer, service]
  when: __dovecot_old_spool.stat.exists
  register: __dovecot_learning_stopped
  # An interrupted run may have removed the units already.
  failed_when: __dovecot_learning_stopped is failed and 'Could not find' not in __dovecot_learning_stopped.msg

- name: Remove the files for Internet mail
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ __dovecot_internet_files + [__dovecot_junk_spool] }}"
  when: __dovecot_old_spool.stat.exists
