keepalived_packages:
  - keepalived
keepalived_address6: ''
keepalived_interface: ''
keepalived_planned_interface: ''
keepalived_startup_delay: 1
keepalived_garp_repeat: 3
keepalived_garp_delay: 1
keepalived_garp_refresh: 5
keepalived_recovery: 10
keepalived_settle: 30
keepalived_copied: []
keepalived_haproxy_port: 8404
keepalived_dovecot_port: 10100
keepalived_mail_store_path: /srv/mail
keepalived_mail_store_probe: /usr/local/lib/ha-mail/mail-store-probe
keepalived_mail_store_user: vmail
