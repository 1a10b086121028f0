- name: Deploy webmail
  mail.ha.deploy:
    state: "{{ __webmail_state | default('present') }}"
    removes: "{{ __webmail_directory }}/settings.json"
    packages: "{{ webmail_packages }}"
    groups: [{name: ha-mail-webmail}, {name: ha-mail-webmail-http}]
    users:
      - {name: ha-mail-webmail, group: ha-mail-webmail, home: /nonexistent, shell: /usr/sbin/nologin}
      - {name: ha-mail-webmail-http, group: ha-mail-webmail-http, home: /nonexistent, shell: /usr/sbin/nologin}
    files:
      - {path: "{{ __webmail_directory }}/", template: [config.inc.php.j2, nginx.conf.j2, php-fpm.conf.j2]}
      - {path: "{{ __webmail_directory }}/defaults.inc.php", link: /etc/roundcube/defaults.inc.php}
      - {path: "{{ __webmail_directory }}/mimetypes.php", link: /etc/roundcube/mimetypes.php}
      - path: "{{ __webmail_directory }}/"
        template: [pg_service.conf.j2, settings.json.j2]
        group: ha-mail-webmail
        mode: '0640'
        secret: true
        prune: true
      - {path: /var/lib/roundcube/plugins/ha_mail/, src: ha_mail.php, prune: true}
      - {path: /usr/local/lib/ha-mail/, src: webmail-admin, mode: '0755'}
      - {path: /etc/ha-mail/tls/reload.d/webmail, src: tls-reload, mode: '0755'}
      - {path: /etc/systemd/system/, src: ha-mail-webmail-cleanup.timer}
      - path: /etc/systemd/system/
        template: [ha-mail-webmail.service.j2, ha-mail-webmail-http.service.j2, ha-mail-webmail-cleanup.service.j2]
    units:
      # The packages' own, of which nginx would take port 80.
      - name:
          - nginx.service
          - php{{ __webmail_php }}-fpm.service
          - phpsessionclean.timer
          - roundcube-cleandb.timer
          - roundcube-gc.timer
        state: stopped
      - name: ha-mail-webmail.service
        restart_on: ["{{ __webmail_directory }}/php-fpm.conf", /etc/systemd/system/ha-mail-webmail.service]
        restart_handler: Restart ha-mail-webmail
      - name: ha-mail-webmail-http.service
        restart_on: [/etc/systemd/system/ha-mail-webmail-http.service]
        restart_handler: Restart ha-mail-webmail-http
        reload_on: ["{{ __webmail_directory }}/nginx.conf", /etc/ha-mail/tls/service.crt]
      - {name: ha-mail-webmail-cleanup.timer}
      - {name: ha-mail-webmail-cleanup.service, state: unmanaged}
