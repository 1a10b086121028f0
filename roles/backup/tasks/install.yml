- name: Create the group that may read the node's key
  ansible.builtin.group:
    name: ha-mail-tls
    system: true

- name: Create the user that makes backups
  ansible.builtin.user:
    name: ha-mail-backup
    system: true
    home: /var/lib/ha-mail-backup # whatever backup_path is: of a user who is at work it cannot be changed
    create_home: false
    shell: /usr/sbin/nologin
    # It shows the replicators the node's certificate.
    groups: ha-mail-tls
    append: true

# Only their programs are used.
- name: Keep Dovecot and PostgreSQL from serving clients on this host
  ansible.builtin.file:
    src: /dev/null
    path: /etc/systemd/system/{{ item }}
    state: link
  loop: [dovecot.service, dovecot.socket, postgresql.service, postgresql@.service]

- name: Create the directory for settings of new databases
  ansible.builtin.file:
    path: /etc/postgresql-common/createcluster.d
    state: directory
    mode: '0755'

- name: Keep the PostgreSQL package from creating a cluster
  ansible.builtin.copy:
    content: "create_main_cluster = false\n"
    dest: /etc/postgresql-common/createcluster.d/ha-mail.conf
    mode: '0644'

- name: Install the packages
  ansible.builtin.apt:
    name: "{{ backup_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    policy_rc_d: 101
  when: backup_packages is not subset(ansible_facts['packages'] | default({}))
