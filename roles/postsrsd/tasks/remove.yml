# Runs after role postfix has stopped using postsrsd.
- name: Look for postsrsd
  ansible.builtin.stat:
    path: /usr/local/sbin/ha-mail-postsrsd
    get_checksum: false
  register: __postsrsd_installed

- name: Remove postsrsd
  when: __postsrsd_installed.stat.exists
  block:
    - name: Stop postsrsd
      ansible.builtin.systemd_service:
        name: postsrsd.service
        state: stopped
        enabled: false

    - name: Remove the files of postsrsd
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop: [/etc/postsrsd.secret, /etc/systemd/system/postsrsd.service, /usr/local/sbin/ha-mail-postsrsd]
