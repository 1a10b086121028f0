# Role directory needs sudo to become postgres. sudo-ldap provides that name, so it is not replaced.
__base_packages: "{{ (base_packages + ['sudo']) | unique }}"

# The role's sudo rule names the login whose keys the role manages, so no other account loses its keys.
__base_former_login: >-
  {{ __base_sudo_rule.stdout_lines | difference([base_admin_user] if base_admin_keys else []) | first | default('') }}
__base_admin_home: "{{ __base_admin.home | default('/home/' ~ base_admin_user) }}"
__base_former_key_files: >-
  {{ __base_accounts.stdout_lines[1:] | difference([__base_admin_home] if base_admin_keys else [])
     | product(['/.ssh/authorized_keys', '/.ssh/authorized_keys2']) | map('join') | list
     if __base_former_login else [] }}
