# Domains, accounts and aliases that playbooks/accounts.yml sets up. A site that manages its accounts elsewhere leaves the lists
# empty. Addresses are written in lower case. An account without a password gets one, stored in mail_secrets_dir.
# postmaster@ and abuse@ of every domain reach the first account, unless they are set up here or mail_postmaster names somebody.
mail_domains:
  - {name: example.org}
  - {name: example.net, catch_all: office@example.org}

mail_accounts:
  - {address: office@example.org, quota: 5GB}
  - {address: postmaster@example.org, quota: 1GB}
  # One that keeps its mail and sends a copy on (with `keep: false` it keeps none), and may send under a further address:
  # - {address: anna@example.org, forward: [anna@example.com], send_as: [sales@example.net]}
  # One that had another address; with `mailbox: previous` one would get back what was removed (docs/accounts.md):
  # - {address: smith@example.org, renamed_from: anna@example.org}
  # A password of your own: in clear but encrypted, from `ansible-vault encrypt_string`, ...
  # - address: sales@example.org
  #   password: !vault |
  #     $ANSIBLE_VAULT;1.1;AES256
  #     ...
  # ... or as a hash, from `doveadm pw -s ARGON2ID`:
  # - {address: sales@example.org, password_hash: "{ARGON2ID}$argon2id$v=19$m=...,t=...,p=...$...$..."}

mail_aliases:
  - {address: info@example.org, destinations: [office@example.org]}
  - {address: abuse@example.org, destinations: [postmaster@example.org]}
  - {address: postmaster@example.net, destinations: [postmaster@example.org]}
  - {address: abuse@example.net, destinations: [postmaster@example.org]}
