- name: Store the SRS secrets
  ansible.builtin.copy:
    content: "{{ postsrsd_secrets | join('\n') }}\n"
    dest: /etc/postsrsd.secret # the only path that the package's AppArmor profile allows
    owner: root
    group: root
    mode: "0600"
  no_log: true
  notify: Restart postsrsd

- name: Write the launcher and the unit of postsrsd
  ansible.builtin.template:
    src: "{{ item.dest | basename }}.j2"
    dest: "{{ item.dest }}"
    owner: root
    group: root
    mode: "{{ item.mode }}"
  loop:
    - {dest: /usr/local/sbin/ha-mail-postsrsd, mode: "0755"}
    - {dest: /etc/systemd/system/postsrsd.service, mode: "0644"}
  loop_control:
    label: "{{ item.dest }}"
  register: __postsrsd_files
  notify: Restart postsrsd

- name: Start postsrsd
  ansible.builtin.systemd_service:
    name: postsrsd.service
    state: started
    enabled: true
    daemon_reload: true
  when: not ansible_check_mode or __postsrsd_files is not changed

- name: Find changes that the running postsrsd has not read
  mail.ha.unit_outdated_info:
    unit: postsrsd.service
    files: [/etc/postsrsd.secret, /usr/local/sbin/ha-mail-postsrsd, /etc/systemd/system/postsrsd.service]
    since: start
  register: __postsrsd_outdated
  changed_when: __postsrsd_outdated.files | length > 0
  notify: Restart postsrsd
