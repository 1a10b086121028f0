queue_journal_members: "{{ __mailservers }}"
queue_journal_far_members: "{{ __far_mailservers }}"
queue_journal_far_required: "{{ __two_sites and __objectives.timers.site_copy_required }}"
queue_journal_address: "{{ mail_address }}"
queue_journal_port: "{{ mail_ports.queue_journal }}"
queue_journal_witnesses: >-
  {{ (__loadbalancers + __databases + __mailservers) | map(attribute='address') | unique | reject('equalto', mail_address) | list }}
queue_journal_witness_port: "{{ mail_ports.node_agent }}"
# On a shared store mail is on three disks when it is delivered.
queue_journal_keep: "{{ 14400 if __replicated else 0 }}"
queue_journal_archive: "{{ __archive_host ~ '.' ~ mail_internal_domain if __archived else '' }}"
queue_journal_archive_mb: "{{ __archive_site.spool_mb | default(10000, true) | int }}"
queue_journal_uncopied: "{{ __queue_uncopied if __queue_copied else 0 }}"

# What this role adds to health, gate and drift (roles/cluster_gate/README.md).
__queue_journal_registers:
  - groups: [mailservers]
    alerts: [queue_journal]
    commands:
      - name: copies of accepted mail
        # Not there: the site does not ask for copies.
        argv: [sh, -c, "[ ! -e /usr/local/lib/ha-mail/queue-journal ] || exec /usr/local/lib/ha-mail/queue-journal status"]
        remedy: Look at "journalctl -u ha-mail-queue-journal" there.
