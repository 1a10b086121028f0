# The settings of a Linux member; other platforms have these functions built in.
__firewall_pair_watch_source: "{{ role_path }}/../../node/bin/ha-mail-firewall-watch"
__firewall_pair_watch_digest: >-
  {{ lookup('ansible.builtin.file', __firewall_pair_watch_source) | ansible.builtin.hash('sha256') }}
__firewall_pair_uplinks_source: "{{ role_path }}/../../node/bin/ha-mail-firewall-uplinks"
__firewall_pair_uplinks_digest: >-
  {{ lookup('ansible.builtin.file', __firewall_pair_uplinks_source) | ansible.builtin.hash('sha256') }}
__firewall_pair_linux:
  packages: "{{ firewall_pair_packages + ['python3'] }}"
  programs: "{{ __firewall_pair_programs + (__firewall_pair_uplinks_programs if firewall_pair_uplinks else []) }}"
  links:
    /etc/keepalived/keepalived.conf: keepalived.conf
    /etc/conntrackd/conntrackd.conf: conntrackd.conf
  files: "{{ __firewall_pair_files | combine(__firewall_pair_uplinks_files if firewall_pair_uplinks else {}) }}"
__firewall_pair_files:
  keepalived.conf: "{{ lookup('ansible.builtin.template', 'keepalived.conf.j2') }}"
  conntrackd.conf: "{{ lookup('ansible.builtin.template', 'conntrackd.conf.j2') }}"
  sysctl.conf: "{{ lookup('ansible.builtin.template', 'sysctl.conf.j2') }}"
  watch.conf: "{{ lookup('ansible.builtin.template', 'watch.conf.j2') }}"
  addresses: "{{ lookup('ansible.builtin.template', 'addresses.j2') }}"
__firewall_pair_uplinks_files:
  uplinks.conf: "{{ lookup('ansible.builtin.template', 'uplinks.conf.j2') }}"
__firewall_pair_programs:
  - path: /usr/local/sbin/ha-mail-firewall
    mode: "0755"
    text: "{{ lookup('ansible.builtin.file', role_path ~ '/../../node/bin/ha-mail-firewall', rstrip=false) }}"
  - path: /usr/local/lib/ha-mail/ha-mail-firewall-watch
    mode: "0755"
    text: "{{ lookup('ansible.builtin.file', __firewall_pair_watch_source, rstrip=false) }}"
  - {path: /usr/local/lib/ha-mail/firewall-notify, mode: "0755", text: "{{ lookup('ansible.builtin.file', 'firewall-notify', rstrip=false) }}"}
  - {path: /usr/local/lib/ha-mail/firewall-states, mode: "0755", text: "{{ lookup('ansible.builtin.file', 'firewall-states', rstrip=false) }}"}
  - {path: /etc/systemd/system/ha-mail-firewall.service, mode: "0644", text: "{{ lookup('ansible.builtin.file', 'ha-mail-firewall.service', rstrip=false) }}"}
  - path: /etc/systemd/system/ha-mail-firewall-watch.service
    mode: "0644"
    text: "{{ lookup('ansible.builtin.file', 'ha-mail-firewall-watch.service', rstrip=false) }}"
  - path: /etc/systemd/system/keepalived.service.d/ha-mail.conf
    mode: "0644"
    text: "{{ lookup('ansible.builtin.file', 'keepalived.override.conf', rstrip=false) }}"
  - path: /etc/systemd/system/conntrackd.service.d/ha-mail.conf
    mode: "0644"
    text: "{{ lookup('ansible.builtin.file', 'conntrackd.override.conf', rstrip=false) }}"
__firewall_pair_uplinks_programs:
  - path: /usr/local/lib/ha-mail/ha-mail-firewall-uplinks
    mode: "0755"
    text: "{{ lookup('ansible.builtin.file', __firewall_pair_uplinks_source, rstrip=false) }}"
  - path: /etc/systemd/system/ha-mail-firewall-uplinks.service
    mode: "0644"
    text: "{{ lookup('ansible.builtin.file', 'ha-mail-firewall-uplinks.service', rstrip=false) }}"
