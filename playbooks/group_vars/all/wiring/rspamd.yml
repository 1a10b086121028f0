rspamd_dkim_selectors: "{{ mail_dkim_selectors | default(['dkim1', 'dkim2']) | map('lower') | list }}"
rspamd_dkim_keys: >-
  {{ query('mail.ha.secret', *([mail_secrets_dir ~ '/dkim/'] | product(rspamd_dkim_selectors) | map('join')),
           kind='rsa_key') if __internet else [] }}
rspamd_service_name: "{{ mail_service_name | mail.ha.domain_name }}"
# After a switch, mail that the other site's nodes wrote is sent from here.
rspamd_node_names: "{{ (__mailservers + __far_mailservers) | map(attribute='fqdn') | map('lower') | list }}"
# A probe from a node that holds a VIP comes from that VIP. The other site's client_addresses may be a router's.
rspamd_cluster_addresses: >-
  {{ ((__nodes + __far_nodes) | map(attribute='address') + __overlay_members | map(attribute='public_address')
      + __client_addresses
      + __nodes | map(attribute='name') | map('extract', hostvars) | map(attribute='mail_address6', default=''))
     | select | unique | sort }}
rspamd_probe_domain: "{{ prober_domain }}"
rspamd_sender_lists: "{{ [{'name': 'all', 'senders': postfix_senders}] + postfix_domain_senders }}"
rspamd_devices: "{{ mail_devices | default([], true) }}"
rspamd_nameservers: "{{ mail_nameservers | default([]) }}"
rspamd_message_size_limit: "{{ postfix_message_size_limit | default(52428800) }}"
rspamd_directory:
  hosts: "{{ directory_hosts | reject('in', __directory_remote) | list + __directory_remote }}"
  port: "{{ mail_ports.postgresql }}"
rspamd_directory_user: "{{ __directory_reader }}"
rspamd_directory_password: "{{ directory_reader_password }}"
rspamd_valkey_ports: {read: "{{ mail_ports.valkey_read }}", write: "{{ mail_ports.valkey_write }}"}
rspamd_valkey_password: "{{ valkey_client_password }}"
rspamd_virus_scan: "{{ mail_virus_scan | default(false) | bool }}"

__rspamd_registers:
  - groups: [mailservers]
    enabled: "{{ __internet }}"
    alerts: [rspamd]
    commands:
      - name: rspamd
        argv: [/usr/local/lib/ha-mail/check-rspamd, --directory]
        remedy: See "journalctl -u rspamd -u ha-mail-senders".
    drift: {packages: [rspamd]}
