- name: Prepare for the packages
  ansible.builtin.import_tasks: before_packages.yml

- name: Configure the member
  ansible.builtin.import_tasks: configure.yml

- name: Reconcile it with the cluster
  ansible.builtin.import_tasks: reconcile.yml
