__node_monitor_removing: "{{ __node_monitor_state | default('present') == 'absent' }}"
__node_monitor_packages: >-
  {{ node_monitor_packages + (['smartmontools'] if 'smart' in node_monitor_hardware | map(attribute='kind') else []) }}
__node_monitor_host: "{{ '[' ~ node_monitor_address ~ ']' if ':' in node_monitor_address else node_monitor_address }}"
__node_monitor_collectors:
  [bonding, conntrack, cpu, diskstats, filefd, filesystem, loadavg, mdadm, meminfo, netdev, pressure, stat, systemd,
   textfile, time, timex, uname, vmstat]
# Each unit costs D-Bus calls at every scrape. No instances of ha-mail's templates, because their names vary.
__node_monitor_watched_units:
  ['ha-mail-[a-z-]+', 'mail-store[a-z-]*', chrony, dovecot, etcd, glusterd, haproxy, keepalived, patroni, postfix,
   postsrsd, 'prometheus[a-z-]*', rspamd, unbound, 'clamav-[a-z]+']
__node_monitor_probed_units: >-
  {{ (['dovecot', 'postfix']
      if inventory_hostname in node_monitor_members.mailservers | default([]) | map(attribute='name') else [])
     + (['haproxy']
        if inventory_hostname in node_monitor_members.loadbalancers | default([]) | map(attribute='name') else []) }}

__node_monitor_settings:
  address: "{{ node_monitor_address }}"
  port: "{{ node_monitor_ports.node_monitor | int }}"
  tls_directory: /etc/ha-mail/tls
  checks: "{{ node_monitor_checks }}"
  placement: "{{ node_monitor_placement | bool }}"
  hardware: "{{ node_monitor_hardware }}"
  scrape: "{{ node_monitor_scrape }}"
  members: "{{ node_monitor_members }}"
  remedies:
    node: "{{ inventory_hostname }}"
    mode: "{{ node_monitor_remedies }}"
    ports: "{{ node_monitor_ports }}"
    patroni_url: "{{ node_monitor_patroni_url }}"
    ca_file: /etc/ha-mail/tls/ca.crt
