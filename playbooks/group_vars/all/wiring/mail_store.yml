mail_store_members: >-
  {{ __mailservers if __replicated and not __moving
     else __mailserver_order | mail.ha.members(hostvars, mail_internal_domain) }}
mail_store_address: "{{ mail_address }}"
mail_store_health_port: "{{ mail_ports.health_mail_store }}"
mail_store_probe_deadline: "{{ __objectives.timers.mail_store_probe_deadline }}"
mail_store_gluster_ping_timeout: "{{ __objectives.timers.mail_store_gluster_ping_timeout }}"

# What this role adds to health, gate and drift (roles/cluster_gate/README.md).
cluster_gate_mail_store_engine: "{{ 'local' if __replicated and not __moving else mail_store_engine | default('glusterfs') }}"
cluster_gate_mail_store_path: "{{ dovecot_mail_path }}"
cluster_gate_mail_store_source: "{{ mail_store_mounted_source | default('') }}"
# The same as in the role: three copies, on the first three mailservers.
cluster_gate_mail_store_volume:
  name: "{{ mail_store_gluster_volume | default('mail') }}"
  address: "{{ mail_address | default('') }}"
  members: "{{ __mailservers | map(attribute='address') | list }}"
  brick_members: "{{ (mail_store_members | map(attribute='address') | list)[:3] }}"
  brick_path: "{{ mail_store_gluster_brick_path | default('/var/lib/ha-mail/brick') }}"
__mail_store_registers:
  - groups: [mailservers]
    alerts: [mail_store]
    checks:
      mail_store:
        engine: "{{ cluster_gate_mail_store_engine }}"
        path: "{{ cluster_gate_mail_store_path }}"
        source: "{{ cluster_gate_mail_store_source }}"
        volume: "{{ cluster_gate_mail_store_volume }}"
        copies: "{{ __replicated }}"
        min_free_percent: "{{ mail_store_min_free_percent | default(10) }}"
        timeout: 8
    drift: {packages: "{{ ['glusterfs*'] if cluster_gate_mail_store_engine == 'glusterfs' else [] }}"}
