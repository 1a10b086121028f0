# Inputs of the private role rollout (docs/applying-changes.md).

# A node with another value cannot work with the others, so a change of one is never staged or rolled back.
__rollout_shared:
  ports: "{{ mail_cluster_ports }}"
  nodes: "{{ [__loadbalancers, __mailservers, __databases] }}"
  seats: "{{ mail_seats }}"
  names: "{{ [mail_service_name, mail_internal_domain] }}"
  the mail store: "{{ [__replicated, dovecot_mail_path, dovecot_next_mail_path] }}"
  the queue journal: "{{ __queue_copied }}"
  Internet mail: "{{ __internet }}"
  the other site: "{{ __far_mailservers }}"
  the overlay network: "{{ __overlay }}"

__rollout_obstacle: >-
  {{ 'mail_rollout is parallel' if mail_rollout | default('staged') == 'parallel'
     else 'secrets are replaced' if mail_secrets_replace | default('') else '' }}

__rollout_node:
  name: "{{ inventory_hostname }}"
  groups: "{{ group_names }}"
  members:
    loadbalancers: "{{ __loadbalancers | map(attribute='name') | list }}"
    mailservers: "{{ __mailservers | map(attribute='name') | list }}"
    databases: "{{ __databases | map(attribute='name') | list }}"
  addresses: "{{ __nodes | items2dict('name', 'address') }}"
  vips: "{{ haproxy_vips | map(attribute='address') | list if __is_loadbalancer else [] }}"
  services: "{{ __services }}"
  flows: "{{ mail_service_catalogue }}"
  seats: "{{ prober_seats }}"
  domain: "{{ prober_domain }}"
# A site without monitoring gets the probe accounts with its first staged change. A job of AWX could create no secret.
__rollout_password: "{{ prober_password or ('probe accounts ' ~ directory_writer_password) | hash('sha256') }}"
