- name: Deploy the password page
  mail.ha.deploy:
    state: "{{ __password_page_state | default('present') }}"
    removes: /etc/ha-mail/password-page.json
    packages: "{{ password_page_packages }}"
    groups: [{name: ha-mail-help-desk}]
    users:
      - {name: ha-mail-password-page, home: /nonexistent, shell: /usr/sbin/nologin}
    programs: [password-page]
    files:
      - {path: /etc/ha-mail/, template: password-page.json.j2, group: ha-mail-password-page, mode: '0640', secret: true}
      - {path: /etc/systemd/system/, template: ha-mail-password-page.service.j2}
    units:
      - name: ha-mail-password-page.service
        restart_on:
          - /etc/ha-mail/password-page.json
          - /etc/systemd/system/ha-mail-password-page.service
          - /usr/local/lib/ha-mail/password-page
        restart_handler: Restart ha-mail-password-page
