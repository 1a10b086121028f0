# Role certificates replaces the service certificate.
- name: Look for the ACME client
  ansible.builtin.stat:
    path: /etc/ha-mail/acme.json
    get_checksum: false
  register: __acme_installed

- name: Remove the ACME client
  ansible.builtin.include_tasks: uninstall.yml
  when: __acme_installed.stat.exists
