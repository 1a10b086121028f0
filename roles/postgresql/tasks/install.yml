- name: Create the directories that must exist before the packages
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    mode: '0755'
  loop:
    - /etc/postgresql-common/createcluster.d
    - /etc/systemd/system/patroni.service.d
    - "{{ __postgresql_patroni_dir }}"
    - /root/.config/patroni

- name: Let Patroni read its configuration directory
  ansible.builtin.file:
    src: ../config.yml
    path: "{{ __postgresql_patroni_dir }}/node.yml"
    state: link
    force: true

# Before the units that start them.
- name: Install the Python programs
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [patroni-fence, patroni-maintenance, patroni-renew]

- name: Install the units that tell Patroni about maintenance and reinitialise a member
  ansible.builtin.copy:
    src: "{{ item.src }}"
    dest: "{{ item.dest }}"
    mode: "{{ item.mode }}"
  loop:
    - {src: ha-mail-patroni-maintenance.path, dest: /etc/systemd/system/ha-mail-patroni-maintenance.path, mode: '0644'}
    - {src: ha-mail-patroni-renew.timer, dest: /etc/systemd/system/ha-mail-patroni-renew.timer, mode: '0644'}
  loop_control: {label: "{{ item.dest }}"}
  register: __postgresql_follower

- name: Write the units of these programs
  ansible.builtin.template:
    src: "{{ item }}.service.j2"
    dest: /etc/systemd/system/{{ item }}.service
    mode: '0644'
  loop: [ha-mail-patroni-maintenance, ha-mail-patroni-renew]

# Before the packages, because Debian would otherwise create its own cluster, and start Patroni with a unit that stops trying after failures.
- name: Write the configuration that must exist before the packages
  ansible.builtin.template:
    src: "{{ item.src }}"
    dest: "{{ item.dest }}"
    mode: '0644'
  loop:
    - {src: createcluster.conf.j2, dest: /etc/postgresql-common/createcluster.d/ha-mail.conf}
    - {src: unit.conf.j2, dest: /etc/systemd/system/patroni.service.d/ha-mail.conf}
  loop_control: {label: "{{ item.dest }}"}
  notify: Restart postgresql

- name: Install the packages
  ansible.builtin.apt:
    name: "{{ postgresql_packages + __postgresql_fence_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    policy_rc_d: 101
  when: (postgresql_packages + __postgresql_fence_packages) is not subset(ansible_facts['packages'] | default({}))
  register: __postgresql_install
