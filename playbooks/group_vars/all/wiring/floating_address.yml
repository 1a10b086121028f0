floating_address_entries: "{{ __floating }}"
floating_address_commands: "{{ mail_floating_commands | default({}) }}"
floating_address_secrets: "{{ mail_floating_secrets | default({}) }}"
floating_address_machine: "{{ mail_hoster_id | default(mail_public_address | default('')) }}"
# The members of etcd, which are an odd number.
floating_address_voters: "{{ __databases | map(attribute='address') | list }}"

# What this role adds to health, gate and drift (roles/cluster_gate/README.md).
__floating_address_registers:
  - groups: [loadbalancers]
    commands:
      - name: floating addresses
        argv: "{{ ['/usr/local/lib/ha-mail/floating-address', 'status'] if __floating else ['true'] }}"
        remedy: Look at "journalctl -u ha-mail-floating-address".
