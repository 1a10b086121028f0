- name: Write the configuration and the units of ClamAV
  ansible.builtin.template:
    src: "{{ item | basename }}.j2"
    dest: "{{ item }}"
    owner: root
    group: root
    mode: '0644'
  loop: "{{ __clamav_configuration + __clamav_units + ([__clamav_signature_file] if clamav_signatures else []) }}"
  register: __clamav_files

# clamd refuses an empty file.
- name: Remove signatures that the inventory no longer has
  ansible.builtin.file:
    path: "{{ __clamav_signature_file }}"
    state: absent
  when: clamav_signatures | length == 0
  notify: Restart clamav-daemon

- name: Start the units of ClamAV that the site uses, now and at boot
  ansible.builtin.systemd_service:
    name: "{{ item.unit }}"
    state: "{{ 'started' if item.wanted else 'stopped' }}"
    enabled: "{{ item.wanted }}"
    daemon_reload: true
  loop:
    - {unit: clamav-freshclam.service, wanted: "{{ clamav_freshclam }}"}
    - {unit: clamav-daemon.service, wanted: true}
    - {unit: ha-mail-clamav-metrics.timer, wanted: true}
  when: not ansible_check_mode or __clamav_files is not changed

- name: Find changes that the running clamd has not read
  mail.ha.unit_outdated_info:
    unit: clamav-daemon.service
    files: [/etc/clamav/clamd.conf, /etc/systemd/system/clamav-daemon.service, "{{ __clamav_signature_file }}"]
    since: start
  register: __clamav_outdated
  changed_when: __clamav_outdated.files | length > 0
  notify: Restart clamav-daemon

- name: Find changes that the running freshclam has not read
  mail.ha.unit_outdated_info:
    unit: clamav-freshclam.service
    files: [/etc/clamav/freshclam.conf, /etc/systemd/system/clamav-freshclam.service]
    since: start
  when: clamav_freshclam
  register: __clamav_outdated
  changed_when: __clamav_outdated.files | length > 0
  notify: Restart clamav-freshclam
