webmail_packages:
  [curl, dbconfig-no-thanks, nginx, php-fpm, php-zip, postgresql-client, roundcube-core, roundcube-pgsql,
   roundcube-plugins]
webmail_workers: 8
webmail_idle_minutes: 60
webmail_extra_settings: {}
