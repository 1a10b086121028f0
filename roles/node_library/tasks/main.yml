- name: Install the packages that the shared library imports
  mail.ha.deploy:
    packages: "{{ node_library_packages }}"

- name: Install the Python programs
  mail.ha.node_programs:
    src: "{{ role_path }}/../../node"
