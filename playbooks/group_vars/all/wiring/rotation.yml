# What mail.ha.rotate_secrets has under way. Every playbook then configures the nodes for that phase.
__rotation_state: >-
  {{ query('mail.ha.secret', mail_secrets_dir ~ '/rotation', optional=true) | map('from_json')
     | map(attribute='secrets') | first | default({}) }}
__rotation: >-
  {{ dict(__rotation_state | zip(__rotation_state.values() | map(attribute='phase')) | rejectattr(1, 'eq', 'done')) }}
__rotation_switched: >-
  {{ __rotation | dict2items | selectattr('value', 'eq', 'switched') | map(attribute='key') | list }}
