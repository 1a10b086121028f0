# Role directory needs sudo to become postgres. sudo-ldap provides that name, so it is not replaced.
__base_packages: "{{ (base_packages + ['sudo']) | unique }}"
