__import_site: "{{ mail_import | default({}, true) }}"
__importing: "{{ __import_site | length > 0 }}"
__import_host: >-
  {{ __import_site.backup_host | default('', true) or __archive_candidates | sort | first | default('')
     if __importing else '' }}
__is_import_host: "{{ __import_host == inventory_hostname }}"
__import_relay: "{{ __import_site.relay | default('', true) or __import_site.host | default('', true) }}"
__import_relay_port: "{{ __import_site.relay_port | default(25, true) | int }}"
importer_source: >-
  {{ __import_site | dict2items | rejectattr('value', 'none') | items2dict
     | combine({'host': __import_site.host | default('', true),
                'port': __import_site.port | default(__import_usual_port, true) | int}) }}
__import_usual_port: "{{ 143 if __import_site.tls | default('') == 'starttls' else 993 }}"
importer_relays: "{{ __import_relay | length > 0 }}"
importer_stage: "{{ __import_site.stage | default('/srv/mail-import', true) }}"
# A default of role dovecot, which a site sets for its mail servers.
importer_special_folders: >-
  {{ hostvars[groups['mailservers'] | sort | first].dovecot_special_folders | default(__import_usual_folders)
     if __import_site.map_folders | default(true) | bool else [] }}
__import_usual_folders:
  - {name: Drafts, use: Drafts}
  - {name: Sent, use: Sent}
  - {name: Junk, use: Junk}
  - {name: Trash, use: Trash}
  - {name: Archive, use: Archive}

__importer_registers:
  - groups: [backups]
    enabled: "{{ __is_import_host }}"
    commands:
      - name: import
        argv: [sh, -c, "[ ! -e /etc/ha-mail/import.json ] || exec /usr/local/lib/ha-mail/import-mail status 2>&1"]
        remedy: Run mail.ha.import_mail with -e step=cut-over for these accounts.
  - groups: [backups]
    enabled: "{{ __importing }}"
    alerts: [importer]
