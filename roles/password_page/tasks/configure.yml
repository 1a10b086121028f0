- name: Write the settings of the password page
  ansible.builtin.copy:
    content: "{{ __password_page_settings | to_nice_json }}\n"
    dest: /etc/ha-mail/password-page.json
    owner: root
    group: "{{ omit if ansible_check_mode else 'ha-mail-password-page' }}"
    mode: '0640'
  no_log: true

- name: Install the unit of the password page
  ansible.builtin.template:
    src: ha-mail-password-page.service.j2
    dest: /etc/systemd/system/ha-mail-password-page.service
    owner: root
    group: root
    mode: '0644'
  register: __password_page_unit

- name: Start the password page, now and at boot
  ansible.builtin.systemd_service:
    name: ha-mail-password-page.service
    state: started
    enabled: true
    daemon_reload: true # needed too if an earlier run stopped right after it wrote the unit
  when: not ansible_check_mode or __password_page_unit is not changed

- name: Find changes that the running password page has not read
  mail.ha.unit_outdated_info:
    unit: ha-mail-password-page.service
    files:
      - /etc/ha-mail/password-page.json
      - /etc/systemd/system/ha-mail-password-page.service
      - /usr/local/lib/ha-mail/password-page
    since: start
  register: __password_page_outdated
  changed_when: __password_page_outdated.files | length > 0
  notify: Restart ha-mail-password-page
