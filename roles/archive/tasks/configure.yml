- name: Create the directories of the archive
  ansible.builtin.file:
    path: "{{ item.path }}"
    state: directory
    owner: "{{ item.owner }}"
    group: ha-mail-archive
    mode: '0750'
  loop:
    - {path: "{{ archive_path }}", owner: ha-mail-archive}
    - {path: /var/lib/ha-mail-archive, owner: ha-mail-archive}
    - {path: /var/lib/ha-mail-archive/.ssh, owner: root}
    - {path: /etc/ha-mail/archive, owner: root}
  loop_control:
    label: "{{ item.path }}"

- name: Write the settings of the archive
  ansible.builtin.copy:
    content: "{{ __archive_settings | to_nice_json }}\n"
    dest: /etc/ha-mail/archive/settings.json
    owner: root
    group: ha-mail-archive
    mode: '0640'
  no_log: true

- name: Give the auditors access
  ansible.builtin.template:
    src: authorized_keys.j2
    dest: /var/lib/ha-mail-archive/.ssh/authorized_keys
    owner: root
    group: ha-mail-archive
    mode: '0640'

- name: Install the units of the archive
  ansible.builtin.template:
    src: "{{ item }}.j2"
    dest: /etc/systemd/system/{{ item }}
    owner: root
    group: root
    mode: '0644'
  loop: "{{ __archive_units }}"
  register: __archive_installed

- name: Create the archive, or restore it from the second copy; see "journalctl -ft ha-mail-archive" for progress
  ansible.builtin.command:
    cmd: /usr/local/lib/ha-mail/archive init
    creates: "{{ archive_path }}/state/ready"

- name: Start the archive, now and at boot
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: started
    enabled: true
    daemon_reload: true # needed too if an earlier run stopped right after it wrote the unit
  loop: [ha-mail-archive.service, ha-mail-archive-nightly.timer]
  when: not ansible_check_mode or __archive_installed is not changed

- name: Find changes that the running archive has not read
  mail.ha.unit_outdated_info:
    unit: ha-mail-archive.service
    files:
      - /etc/ha-mail/archive/settings.json
      - /etc/systemd/system/ha-mail-archive.service
      - /usr/local/lib/ha-mail/archive
    since: start
  register: __archive_outdated
  changed_when: __archive_outdated.files | length > 0
  notify: Restart ha-mail-archive
