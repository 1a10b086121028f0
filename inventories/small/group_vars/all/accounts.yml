# Domains and accounts that mail.ha.accounts sets up.
# An account without a password gets one, stored in mail_secrets_dir.
mail_domains: [{name: example.org}]
# The first one reads what is sent to postmaster@ and abuse@.
mail_accounts:
  - {address: postmaster@example.org, quota: 5GB}
