# The role that is rolled out. It is empty in an upgrade, which checks the node as a whole.
__rollout_role: "{{ apply_role | default('') }}"
__rollout_roles: "{{ [__rollout_role] if __rollout_role else omit }}"
__rollout_seats: "{{ cluster_gate_seats if __is_mailserver else {} }}"
# From check-release.yml, which also asks the nodes outside --limit.
__rollout_reachable: >-
  {{ groups['all'] | map('extract', hostvars) | selectattr('__release_read.results', 'defined')
     | map(attribute='__release_read.results') | flatten | selectattr('refusal', 'defined') | map(attribute='item') }}
# A bad change is in effect for this long, so it is short. A node that was slow before gets more.
__rollout_timeout_seconds: "{{ [20, 2 * __rollout_before.seconds if not __rollout_before.failures else 0] | max }}"
