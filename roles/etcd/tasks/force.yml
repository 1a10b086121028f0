# Makes this member a cluster of one, with its keys. The other members count as removed, and etcd refuses them.
- name: Stop etcd, and keep a copy of its data
  ansible.builtin.shell: |
    set -e
    systemctl stop etcd.service
    systemctl stop ha-mail-etcd-force.service 2>/dev/null || true
    rm -rf {{ __etcd_kept_dir | quote }}.partial
    cp -a {{ etcd_data_dir | quote }} {{ __etcd_kept_dir | quote }}.partial
    sync -f {{ __etcd_kept_dir | quote }}.partial
    mv {{ __etcd_kept_dir | quote }}.partial {{ __etcd_kept_dir | quote }}-"$(date -u +%Y%m%dT%H%M%SZ)"
  changed_when: true

# In a transient unit, so that no interruption can leave the option where a later start would find it.
# The unit is ready once the new membership is committed.
# After a power cut, etcd 3.5.16 drops its last write from the log and keeps it in the database. A member that replayed
# that log would have other revisions for good. After a snapshot, members that join get the database instead.
- name: Force a new cluster
  ansible.builtin.shell: |
    systemd-run --quiet --collect --unit=ha-mail-etcd-force --uid=etcd --service-type=notify \
      --property=EnvironmentFile=/etc/ha-mail/etcd.env --property=RuntimeMaxSec=10 \
      --property=TimeoutStartSec={{ etcd_health_timeout | int }} \
      /usr/bin/env ETCD_SNAPSHOT_COUNT=1 /usr/bin/etcd --force-new-cluster
    code=$?
    systemctl stop ha-mail-etcd-force.service
    systemctl start --no-block etcd.service
    [ $code = 0 ] || { echo 'etcd did not start alone. See "journalctl -u ha-mail-etcd-force".' >&2; exit 1; }
  changed_when: true

- name: Wait until the cluster of one commits
  ansible.builtin.command:
    argv: [etcdctl, endpoint, health]
  environment: "{{ __etcd_client_environment }}"
  changed_when: false
  register: __etcd_alone
  retries: "{{ etcd_health_timeout }}"
  delay: 1
  until: __etcd_alone is succeeded
