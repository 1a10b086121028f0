# Needs a play over all mailservers that stay: what one of them retires has to be on two others.
- name: Wait until all mailboxes are on two mailservers
  ansible.builtin.import_tasks: filled.yml

- name: Retire local copies of mailboxes that belong to other nodes
  ansible.builtin.command:
    argv: [/usr/local/lib/ha-mail/replicator, tidy, "{{ replicator_mail_path }}"]
  register: __replicator_tidied
  changed_when: __replicator_tidied.stdout | trim | length > 0
