__site_agent_program: /usr/local/lib/ha-mail/site
__site_agent_is_mailserver: "{{ inventory_hostname in site_agent_own.mailservers }}"
# A cut line leaves the own member and the witness, so the other site's member is asked last.
__site_agent_witness: >-
  {{ (site_agent_witness_members | select('in', site_agent_own.databases) | list
      + site_agent_witness_members | reject('in', site_agent_other.databases) | list + site_agent_witness_members)
     | unique | map('regex_replace', '$', '.' ~ site_agent_domain ~ ':' ~ site_agent_ports.witness_client) | list }}
__site_agent_settings:
  node: "{{ inventory_hostname }}"
  own: "{{ site_agent_own }}"
  other: "{{ site_agent_other }}"
  domain: "{{ site_agent_domain }}"
  service_name: "{{ site_agent_service_name }}"
  ports: "{{ site_agent_ports }}"
  witness: "{{ __site_agent_witness }}"
  dns: {} # added for the database nodes, because it has a secret
  gate_seconds: "{{ site_agent_gate_seconds | int }}"
  takeover_seconds: "{{ site_agent_takeover_seconds | int }}"
  max_lag_seconds: "{{ site_agent_max_lag_seconds | int }}"
  mail_path: "{{ site_agent_mail_path }}"
  scope: "{{ site_agent_patroni_scope }}"
