__replicator_peers: "{{ replicator_members | rejectattr('address', 'equalto', replicator_address) | list }}"
__replicator_own_seats: "{{ replicator_seats | selectattr('holders', 'contains', inventory_hostname) | map(attribute='name') | list }}"
__replicator_settings:
  node: "{{ inventory_hostname }}"
  seats: "{{ dict(replicator_seats | map(attribute='name') | zip(replicator_seats | map(attribute='holders'))) }}"
  port: "{{ replicator_port }}"
  workers: "{{ replicator_workers }}"
  witnesses: "{{ replicator_witnesses | product([replicator_witness_port]) }}"
  members: "{{ __replicator_peers | map(attribute='name') | list }}"
  sync_timeout_seconds: "{{ replicator_sync_timeout | float }}"
  boot_wait_seconds: "{{ replicator_boot_wait | int }}"
  scrub_days: "{{ replicator_scrub_days | int }}"
  mark: "{{ replicator_mail_path }}/.copy"
  shared: "{{ replicator_shared_path }}"
  further: "{{ replicator_seats | selectattr('further_copies', 'defined') | items2dict(key_name='name', value_name='further_copies') }}"
# Only with a second site, because an earlier release refuses keys that it does not know.
__replicator_far_settings:
  far: "{{ replicator_far_members | map(attribute='name') | list }}"
  far_bytes_per_second: "{{ replicator_far_mbit | float * 125000 / replicator_members | length }}"
