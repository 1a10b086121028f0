- name: Install the packages
  ansible.builtin.apt:
    name: "{{ site_agent_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    policy_rc_d: 101
  when: site_agent_packages is not subset(ansible_facts['packages'] | default({}))

- name: Install the program
  ansible.builtin.import_role:
    name: node_library
  vars:
    __node_library_programs: [site]

- name: Use renewed certificates between the sites
  ansible.builtin.copy:
    src: tls-reload
    dest: /etc/ha-mail/tls/reload.d/site
    mode: '0755'
