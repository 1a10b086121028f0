# A new node gets the packages of all its roles in one transaction. In check mode each role reports its own.
- name: Prepare a new node for its packages
  ansible.builtin.include_role:
    name: "{{ __packages_role }}"
    tasks_from: before_packages
  loop: "{{ __site_configuration.before_packages if __site_configuration.new and not ansible_check_mode else [] }}"
  loop_control:
    loop_var: __packages_role

- name: Install the packages of a new node
  when: __site_configuration.new and not ansible_check_mode
  block:
    - name: Install all packages in one transaction
      mail.ha.deploy:
        packages: "{{ __site_configuration.packages }}"
  rescue:
    # An unavailable monitoring package must not keep a rebuilt node out of service.
    - name: Leave the packages to the roles
      mail.ha.show:
        text: "WARNING: the combined installation failed on {{ inventory_hostname }}; each role installs its packages."
