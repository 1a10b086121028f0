# Before seats.yml, which runs the replicator's commands.
- name: Install the replicator's programs
  mail.ha.deploy:
    packages: "{{ replicator_packages }}"
    programs: [replicator, migrate-mailboxes]
    # Part of the two-way replicator. convert_begin.yml stops the service where it exists.
    watch: [/usr/local/lib/ha-mail/ha_mail_replicator/waiting.py]
