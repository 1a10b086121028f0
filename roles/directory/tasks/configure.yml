- name: Install the packages of the directory
  mail.ha.deploy:
    packages: "{{ directory_packages }}"
