# Other roles import this one and name their programs in __node_library_programs.
- name: Install the packages that the shared library imports
  ansible.builtin.apt:
    name: "{{ node_library_packages }}"
    state: present
    install_recommends: false
    update_cache: true
    cache_valid_time: 86400
  when:
    - __node_library_applied is not defined
    - node_library_packages is not subset(ansible_facts['packages'] | default({}))

- name: Install the Python programs
  mail.ha.node_programs:
    src: "{{ role_path }}/../../node"
    programs: "{{ __node_library_programs | default([]) }}"
    previewed: "{{ __node_library_applied is defined }}"

- name: Remember that the packages and the version are installed
  ansible.builtin.set_fact:
    __node_library_applied: true
