- name: Look for ClamAV
  ansible.builtin.stat:
    path: /etc/systemd/system/ha-mail-clamav-metrics.timer
    get_checksum: false
  register: __clamav_present

- name: Remove ClamAV
  when: __clamav_present.stat.exists
  block:
    - name: Stop the units of ClamAV
      mail.ha.deploy:
        units:
          - {name: [ha-mail-clamav-metrics.timer, clamav-daemon.service, clamav-freshclam.service], state: stopped}

    # Otherwise Debian's own units would take the place of ours.
    - name: Remove the packages of ClamAV
      ansible.builtin.apt:
        name: "{{ clamav_packages }}"
        state: absent
        purge: true

    - name: Remove the files of ClamAV
      ansible.builtin.import_tasks: configure.yml
      vars: {__clamav_state: absent}
