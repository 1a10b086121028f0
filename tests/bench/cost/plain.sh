#!/bin/sh
# plain.sh DOMAIN: makes this node one Postfix and one Dovecot as their manuals suggest them for a busy server, with the
# cluster's mailbox format and durability. /etc/plain has the certificate, and `users` with lines ADDRESS:HASH.
set -eu
export DEBIAN_FRONTEND=noninteractive
apt-get -qq install -y --no-install-recommends postfix dovecot-imapd dovecot-lmtpd </dev/null >/dev/null
id vmail >/dev/null 2>&1 || useradd --system --home /srv/mail --create-home vmail
cat >/etc/dovecot/dovecot.conf <<'END'
dovecot_config_version = 2.4.1
dovecot_storage_version = 2.4.1
protocols = imap lmtp
ssl_server_cert_file = /etc/plain/service.crt
ssl_server_key_file = /etc/plain/service.key
mail_driver = sdbox
mail_fsync = always
mail_home = /srv/mail/%{user | domain}/%{user | username}
mail_path = ~/mail
mail_uid = vmail
mail_gid = vmail
first_valid_uid = 1
passdb passwd-file {
  passwd_file_path = /etc/plain/users
}
userdb static {
}
namespace inbox {
  inbox = yes
  mailbox Drafts {
    auto = subscribe
  }
  mailbox Trash {
    auto = subscribe
  }
}
service imap-login {
  restart_request_count = unlimited
  process_min_avail = 2
}
service lmtp {
  restart_request_count = 500
  unix_listener lmtp-postfix {
    mode = 0660
    group = postfix
  }
}
service auth {
  unix_listener auth-userdb {
    user = vmail
  }
  unix_listener auth-postfix {
    type = auth
    mode = 0660
    group = postfix
  }
}
END
sed 's/:.*/ ok/' /etc/plain/users >/etc/plain/mailboxes
postmap hash:/etc/plain/mailboxes
cat >/etc/postfix/main.cf <<END
compatibility_level = 3.10
myhostname = one.plain.test
mydestination =
inet_interfaces = all
inet_protocols = ipv4
alias_maps =
smtpd_peername_lookup = no
virtual_mailbox_domains = $1
virtual_mailbox_maps = hash:/etc/plain/mailboxes
virtual_transport = lmtp:unix:/run/dovecot/lmtp-postfix
smtpd_tls_chain_files = /etc/plain/service.key, /etc/plain/service.crt
smtpd_sasl_type = dovecot
smtpd_sasl_path = /run/dovecot/auth-postfix
END
postconf -M 'submissions/inet=submissions inet n - n - - smtpd -o smtpd_tls_wrappermode=yes'
postconf -P 'submissions/inet/smtpd_sasl_auth_enable=yes'
postconf -F '*/*/chroot=n'
systemctl restart dovecot postfix
