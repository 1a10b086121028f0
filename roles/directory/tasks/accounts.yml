# Called by playbooks/accounts.yml on the control node. That has no driver for PostgreSQL, so a database node does it.
- name: Write domains, accounts and aliases into the directory
  mail.ha.mail_directory:
    connection: "{{ __directory_writer }}"
    domains: "{{ __directory_domains }}"
    accounts: "{{ __directory_accounts }}"
    aliases: "{{ __directory_aliases }}"
    keep_mailbox: "{{ directory_removed_mailbox_days }}"
    replicated: "{{ __directory_replicated | default(false) }}"
    pause: "{{ __directory_pause }}"
  delegate_to: "{{ __directory_node }}"
  register: __directory_written
