__replicator_peers: "{{ replicator_members | rejectattr('address', 'equalto', replicator_address) | list }}"
__replicator_own_seats: "{{ replicator_seats | selectattr('holders', 'contains', inventory_hostname) | map(attribute='name') | list }}"
__replicator_settings:
  node: "{{ inventory_hostname }}"
  seats: "{{ dict(replicator_seats | map(attribute='name') | zip(replicator_seats | map(attribute='holders'))) }}"
  port: "{{ replicator_port }}"
  workers: "{{ replicator_workers }}"
  witnesses: "{{ replicator_witnesses | product([replicator_witness_port]) }}"
  mark: "{{ replicator_mail_path }}/.copy"
  shared: "{{ replicator_shared_path }}"
  further: "{{ replicator_seats | selectattr('further_copies', 'defined') | items2dict(key_name='name', value_name='further_copies') }}"
# As this node was set up last; nothing on a new one.
__replicator_before: "{{ __replicator_present.content | default('e30=') | b64decode | from_json }}"
__replicator_held: "{{ __replicator_before.seats | default({}) }}"
__replicator_moves: >-
  {{ __replicator_held != {}
     and (__replicator_held != __replicator_settings.seats or __replicator_before.further | default({}) != __replicator_settings.further) }}
# Seconds without progress.
__replicator_patience: 300
