help_desk_staff: "{{ mail_help_desk | default([], true) }}"
help_desk_name: "{{ inventory_hostname }}"
help_desk_members: "{{ (__mailservers + __far_mailservers) | mail.ha.only_keys('name', 'address', 'fqdn') }}"
help_desk_port: "{{ mail_ports.help_desk }}"
help_desk_store: "{{ __mail_places }}"
help_desk_submission_ports: >-
  {{ __services | selectattr('protocol', 'equalto', 'submission') | map(attribute='proxied_port') | list }}
help_desk_login_guard_port: "{{ mail_ports.login_guard }}"
help_desk_purge_folder: >-
  {{ dovecot_deleted_folder | default('Recently deleted') if dovecot_deleted_days | default(14) | int
     else dovecot_special_folders | default([]) | selectattr('use', 'equalto', 'Trash') | map(attribute='name')
          | first | default('Trash') }}
help_desk_checks: >-
  {{ {'Dovecot': ['/usr/local/lib/ha-mail/dovecot-health-probe', mail_ports.health_dovecot | string],
      'Postfix': ['postfix', 'status']}
     | combine({'mailbox replication': ['/usr/local/lib/ha-mail/replicator', 'wait', '2']} if __replicated else {})
     | combine({'queue replication': ['/usr/local/lib/ha-mail/queue-journal', 'status']} if __queue_copied else {}) }}
help_desk_directory_hosts: "{{ __directory_nearest_first }}"
help_desk_directory_port: "{{ mail_ports.postgresql }}"
help_desk_directory_password: "{{ directory_writer_password }}"

__help_desk_registers:
  - groups: [mailservers]
    commands:
      - name: help desk
        # Without the file, the node was set up by an older release.
        argv: [sh, -c, "[ ! -e /etc/ha-mail/help-desk.json ] || exec systemctl is-active ha-mail-help-desk.socket"]
        remedy: Run "systemctl restart ha-mail-help-desk.socket"; mail is not affected.
