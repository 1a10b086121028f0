base_hostname: "{{ inventory_hostname }}"
base_domain: "{{ mail_internal_domain }}"
base_hosts: "{{ __nodes + mail_seats | mail.ha.members_of_seats(mail_internal_domain)
  + (__far_nodes + __witness_members) | unique | reject('in', __nodes) | list }}"
# The node's own first (role resolver).
base_nameservers: "{{ ['127.0.0.1'] + mail_nameservers if mail_nameservers | default([]) else [] }}"
base_ntp_servers: "{{ mail_ntp_servers | default([]) }}"

# What this role adds to health, gate and drift (roles/cluster_gate/README.md).
__base_registers:
  - groups: [nodes]
    alerts: [base]
    commands:
      - name: clock
        argv: [/usr/local/lib/ha-mail/check-clock]
        remedy: If the program is missing, run mail.ha.site with --tags base.
    drift:
      subjects: [clock, chrony, kernel]
      packages: [base-files, chrony, libc6, libssl3*, openssl, openssh-server, systemd]
  - groups: [loadbalancers, mailservers, databases]
    drift: {sysctl_files: [/etc/sysctl.d/60-ha-mail.conf]}
