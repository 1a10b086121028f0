__queue_journal_socket: /run/ha-mail-queue-journal
__queue_journal_settings:
  node: "{{ inventory_hostname }}"
  address: "{{ queue_journal_address }}"
  port: "{{ queue_journal_port }}"
  # Each begins with the one behind it, so that the copies spread.
  peers: >-
    {{ (queue_journal_members + queue_journal_members)[__queue_journal_place | int + 1:][:queue_journal_members | length - 1]
       | mail.ha.only_keys('name', 'address', 'fqdn') }}
  witnesses: "{{ queue_journal_witnesses | product([queue_journal_witness_port]) }}"
  uncopied: "{{ queue_journal_uncopied }}"
  lost_after: "{{ queue_journal_lost_after }}"
  reserve: "{{ queue_journal_reserve }}"
  keep: "{{ queue_journal_keep }}"
__queue_journal_place: "{{ (queue_journal_members | map(attribute='address') | list).index(queue_journal_address) }}"
# These only with a second site or an archive, because an earlier release refuses keys that it does not know.
__queue_journal_far_settings:
  # Each begins with another one, so that the copies spread.
  far: >-
    {{ (queue_journal_far_members * (queue_journal_members | length + 1))[__queue_journal_place | int:]
       [:queue_journal_far_members | length] }}
  far_required: "{{ queue_journal_far_required | bool }}"
__queue_journal_archive_settings:
  archive: "{{ queue_journal_archive }}"
  archive_bytes: "{{ queue_journal_archive_mb | int * 1000000 }}"
