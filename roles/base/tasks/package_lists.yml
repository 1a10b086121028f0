# Cloud images come without package lists. The apt module fetches none in check mode, and takes an empty directory
# with a recent date for a valid cache.
- name: Look for apt's package lists
  ansible.builtin.find:
    paths: /var/lib/apt/lists
    patterns: ['*_Packages', '*_Packages.*']
  register: __base_package_lists

# The lists are a cache: fetching them is no change of the node's configuration.
- name: Fetch the package lists, in check mode too
  ansible.builtin.apt:
    update_cache: true
    auto_install_module_deps: "{{ not ansible_check_mode }}"
    lock_timeout: 300
  check_mode: false
  changed_when: false
  when: __base_package_lists.matched == 0
