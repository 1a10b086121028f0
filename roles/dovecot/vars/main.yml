# Of the user who delivers.
__dovecot_sieve_dir: /var/lib/dovecot/sieve
# A file for each mailbox, which ha-mail reads.
__dovecot_last_logins: /var/lib/dovecot/last-login
# What passwords are mixed with before their digests go to login-guard; the same on all mailservers, and not the secret itself.
__dovecot_nonce: "{{ ('nonce of ' ~ dovecot_guard_secret) | hash('sha256') | truncate(20, true, '') }}"
__dovecot_junk_folder: >-
  {{ dovecot_special_folders | selectattr('use', 'equalto', 'Junk') | map(attribute='name') | first | default('Junk') }}
__dovecot_junk_spool: /var/lib/dovecot/junk-moves
__dovecot_junk_learning_arguments: >-
  {{ [__dovecot_junk_spool, __dovecot_junk_folder, dovecot_deleted_folder] + dovecot_junk_neutral_folders
     + dovecot_special_folders | selectattr('use', 'equalto', 'Trash') | map(attribute='name') | list }}
# Each mail server may keep six connections to each seat, of which this node serves its share.
__dovecot_idle_lmtp_connections: "{{ 6 * dovecot_seats | length }}"
