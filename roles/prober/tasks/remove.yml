# The history stays because it cannot be measured again, and the probe accounts because other monitors use them.
- name: Look for the prober
  ansible.builtin.stat:
    path: /etc/systemd/system/ha-mail-prober.service
    get_checksum: false
  register: __prober_installed

- name: Remove the prober
  when: __prober_installed.stat.exists
  block:
    - name: Stop the prober
      ansible.builtin.systemd_service:
        name: ha-mail-prober.service
        state: stopped
        enabled: false

    - name: Remove the files of the prober
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop:
        - /etc/ha-mail/prober.json
        - /run/ha-mail-metrics/prober.prom
        - /usr/local/lib/ha-mail/prober
        - /etc/systemd/system/ha-mail-prober.service
