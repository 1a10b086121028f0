# The format is described in alerts.yml.
ImportStalled:
  - {at: 15, series: {'ha_mail_command_ok{command="import"}': [0, 1]}}
PasswordPageDown:
  - {at: 10, series: {'ha_mail_command_ok{command="password page"}': [0, 1]}}
WebmailDown:
  - {at: 10, series: {'ha_mail_command_ok{command="webmail"}': [0, 1]}}
LdapLoginsFail:
  - {at: 2, labels: {}, series: {'ha_mail_ldap_server_up{server="a"}': 0, 'ha_mail_ldap_server_up{server="b"}': [0, 1]}}
LdapServerDown:
  - {at: 15, labels: {server: a}, series: {'ha_mail_ldap_server_up{server="a"}': [0, 1]}}
LdapSyncIncomplete:
  - {at: 15, labels: {}, series: {ha_mail_ldap_sync_age_intervals: [3.1, 3], ha_mail_ldap_sync_problems: 0}}
  - {at: 15, labels: {}, series: {ha_mail_ldap_sync_age_intervals: 1, ha_mail_ldap_sync_problems: [1, 0]}}
