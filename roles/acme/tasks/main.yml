- name: Check the URL of the ACME server
  ansible.builtin.assert:
    that: acme_directory is match('https://[^/ ]+[^ ]*$')
    fail_msg: "mail_acme_directory: found '{{ acme_directory }}', expected an https:// URL. Correct the inventory."
    quiet: true

- name: Configure the ACME client
  ansible.builtin.import_tasks: configure.yml

- name: Order the certificates
  ansible.builtin.import_tasks: reconcile.yml

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
