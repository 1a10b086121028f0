- name: Issue a certificate for a new key beside the present one
  ansible.builtin.import_tasks: issue.yml
  vars:
    __certificates_key_file: "{{ __certificates_item.file }}.key.new"
    __certificates_suffix: .new

# In one task, because daemons read both files whenever they start a process or accept a connection.
- name: Switch to the new key and certificate of {{ __certificates_item.file }}
  ansible.builtin.shell:
    cmd: >-
      name={{ __certificates_item.file }}; touch reload-pending && sync $name.key.new $name.crt.new
      && mv $name.key.new $name.key && mv $name.crt.new $name.crt
    chdir: "{{ __certificates_dir }}"
  changed_when: true
  notify: Reload certificates
