- name: Check the settings of Unbound
  ansible.builtin.assert:
    that: not __unbound_lacks_nameservers and not __unbound_lacks_root
    fail_msg: >-
      {{ 'Found unbound_private_zones, expected name servers that know them. Set mail_nameservers.'
         if __unbound_lacks_nameservers else
         'Found unbound_trust_anchor with recursion, expected the servers of that root. Set unbound_root_servers.' }}
    quiet: true
  vars:
    __unbound_lacks_nameservers: "{{ unbound_private_zones | length > 0 and not unbound_nameservers }}"
    __unbound_lacks_root: "{{ unbound_trust_anchor | length > 0 and not (__unbound_forwards or unbound_root_servers) }}"

- name: Prepare the installation
  ansible.builtin.import_tasks: before_packages.yml

- name: Configure Unbound
  ansible.builtin.import_tasks: configure.yml

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
