__witness_unit: ha-mail-witness.service
__witness_unit_dir: /etc/systemd/system
__witness_env_file: /etc/ha-mail/witness.env
# Exists only while the member starts for the first time.
__witness_first_start_file: /run/ha-mail-witness.env
__witness_data_dir: /var/lib/ha-mail-witness
__witness_tls_dir: /etc/ha-mail/tls
# A former member is only among the candidates.
__witness_self: "{{ (witness_members + witness_candidates) | selectattr('name', 'eq', inventory_hostname) | first }}"
__witness_listen_host: >-
  {{ '[' ~ __witness_self.address ~ ']' if ':' in __witness_self.address else __witness_self.address }}
