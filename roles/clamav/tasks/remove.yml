- name: Look for ClamAV
  ansible.builtin.stat:
    path: /etc/systemd/system/ha-mail-clamav-metrics.timer
    get_checksum: false
  register: __clamav_present

- name: Remove ClamAV
  when: __clamav_present.stat.exists
  block:
    - name: Stop the units of ClamAV
      ansible.builtin.systemd_service:
        name: "{{ item }}"
        state: stopped
        enabled: false
      loop: [ha-mail-clamav-metrics.timer, clamav-daemon.service, clamav-freshclam.service]
      register: __clamav_stopped
      # An interrupted run may have removed the units already.
      failed_when: __clamav_stopped is failed and 'Could not find' not in __clamav_stopped.msg

    # Otherwise Debian's own units would take the place of ours.
    - name: Remove the packages of ClamAV
      ansible.builtin.apt:
        name: "{{ clamav_packages }}"
        state: absent
        purge: true

    - name: Remove the files of ClamAV
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop:
        - "{{ __clamav_signature_file }}"
        - /run/ha-mail-metrics/clamav.prom
        - /usr/local/lib/ha-mail/check-clamav
        - /etc/systemd/system/clamav-daemon.service
        - /etc/systemd/system/clamav-freshclam.service
        - /etc/systemd/system/ha-mail-clamav-metrics.service
        - /etc/systemd/system/ha-mail-clamav-metrics.timer
