__webmail_directory: /etc/ha-mail/webmail
__webmail_php: "8.4"
# Of Roundcube. A site's own settings cannot replace these.
__webmail_settings:
  db_dsnw: pgsql://mail_webmail@/mail?service=leader
  db_dsnr: pgsql://mail_webmail@/mail?service=any
  # The host name is only part of a user's key in the database; the plugin ha_mail chooses the seat.
  imap_host: ssl://seat:{{ webmail_ports.imaps }}
  imap_timeout: 15
  imap_auth_type: PLAIN
  smtp_host: 127.0.0.1:{{ webmail_ports.webmail_submission }}
  smtp_auth_type: PLAIN
  smtp_helo_host: "{{ webmail_service_name }}"
  max_message_size: "{{ webmail_message_size_limit | int }}"
  plugins: >-
    {{ (['ha_mail', 'managesieve', 'subscriptions_option']
        + webmail_extra_settings.plugins | default(['archive', 'zipdownload'])) | unique }}
  # So that "Recently deleted" is shown. Users can change it.
  use_subscriptions: false
  managesieve_auth_type: PLAIN
  managesieve_vacation: 1
  ha_mail_seats: "{{ webmail_seats | mail.ha.only_keys('address', 'fqdn') }}"
  ha_mail_sieve_port: "{{ webmail_ports.sieve | int }}"
  cipher_method: AES-256-GCM
  des_key: "{{ ('password ' ~ webmail_secret) | hash('sha256') | truncate(32, true, '', 0) }}"
  ha_mail_cookie_key: "{{ ('cookie ' ~ webmail_secret) | hash('sha256') | truncate(32, true, '', 0) }}"
  session_storage: php
  session_lifetime: "{{ webmail_idle_minutes | int }}"
  session_samesite: Lax
  use_https: true
  # The login guard does this, without locking out the account's owner.
  login_rate_limit: 0
  log_driver: syslog
  syslog_id: ha-mail-webmail
  temp_dir: /run/ha-mail-webmail/uploads
  temp_dir_ttl: 24h
  enable_installer: false
  enable_spellcheck: false
  product_name: "{{ webmail_extra_settings.product_name | default(webmail_service_name) }}"
