---
- name: Create the spool of moves into and out of Junk
  ansible.builtin.copy:
    content: ''
    force: false
    dest: "{{ __dovecot_junk_spool }}"
    owner: dovecot
    group: root
    mode: '0600'

- name: Install the Sieve script that files spam, the settings of OpenSSL, and the units that train rspamd
  ansible.builtin.template:
    src: "{{ item | basename }}.j2"
    dest: "{{ item }}"
    owner: root
    group: root
    mode: '0644'
  loop: "{{ __dovecot_internet_files }}"
  register: __dovecot_internet_installed
