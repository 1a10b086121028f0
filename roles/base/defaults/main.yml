base_packages: [chrony, unattended-upgrades, openssl, socat, sudo]
base_hostname: "{{ inventory_hostname }}"
base_domain: internal
base_hosts: []
base_nameservers: []
base_ntp_servers: []
base_journal_max_use: 500M
base_sysctls:
  # a second interface on the same network must not answer for a VIP that has moved
  net.ipv4.conf.all.arp_ignore: 1
  net.ipv4.conf.all.arp_announce: 2
  # close connections to a dead peer after 15 s instead of 15 min
  net.ipv4.tcp_retries2: 6
  net.ipv4.tcp_keepalive_time: 60
  net.ipv4.tcp_keepalive_intvl: 10
  net.ipv4.tcp_keepalive_probes: 3
  net.core.somaxconn: 4096
  vm.swappiness: 10
  # the kernel's 128 are for one user, and all mailboxes are one user's: each client in IDLE takes one (inotify(7)), and hears late without
  fs.inotify.max_user_instances: 65536
  # the kernel would share the processors among sessions first, so among services, whatever their Nice= says (sched(7))
  kernel.sched_autogroup_enabled: 0
base_rolled_packages: [postfix, dovecot, postgresql, patroni, etcd, haproxy, keepalived, glusterfs, rspamd, valkey,
                       unbound, dns-root-data, postsrsd]
base_admin_user: mailadmin
base_admin_keys: []
