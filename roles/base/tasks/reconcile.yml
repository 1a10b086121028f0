# Removing Unbound earlier in this run restores a file that may be outdated.
- name: Correct the name servers
  ansible.builtin.import_tasks: name_servers.yml
  when: >-
    ansible_facts['dns']['nameservers'] | default(base_nameservers) != base_nameservers
    or ansible_facts['dns']['search'] | default([base_domain]) != [base_domain]
