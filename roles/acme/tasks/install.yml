- name: Check the URL of the ACME server
  ansible.builtin.assert:
    that: acme_directory is match('https://[^/ ]+[^ ]*$')
    fail_msg: "mail_acme_directory: found '{{ acme_directory }}', expected an https:// URL. Correct the inventory."
    quiet: true

- name: Install uacme
  ansible.builtin.apt:
    name: "{{ acme_packages }}"
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    policy_rc_d: 101
  when: acme_packages is not subset(ansible_facts['packages'] | default({}))

- name: Install the renewal program
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [acme]
