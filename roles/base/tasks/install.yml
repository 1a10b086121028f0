# Name servers first: the packages may come from a mirror that only the site's own name servers know.
- name: Configure the name servers
  ansible.builtin.template:
    src: resolv.conf.j2
    dest: /etc/resolv.conf
    mode: '0644'
  # Role unbound has taken the file over if it names only this node.
  when: base_nameservers | length > 0 and ansible_facts['dns']['nameservers'] | default([]) != ['127.0.0.1']

# For all roles that install packages, so also in a run with the tag of one of them.
- name: Make sure that apt has package lists
  ansible.builtin.import_tasks: package_lists.yml
  tags: [always]

- name: Install packages
  ansible.builtin.apt:
    name: "{{ base_packages | reject('equalto', 'sudo') | list }}"
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
    policy_rc_d: 101

# An apt task costs seconds on every node, even when there is nothing to do; the roles after this one ask this list first.
- name: Read which packages are installed
  ansible.builtin.package_facts:
    manager: apt

# Role directory needs it to become postgres. apt would remove sudo-ldap for it, and so the administrators' rules.
- name: Install sudo if the node has none
  ansible.builtin.apt:
    name: [sudo]
    install_recommends: false
    policy_rc_d: 101
  when: ansible_facts['packages'].keys() | intersect(['sudo', 'sudo-ldap']) | length == 0
