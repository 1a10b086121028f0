- name: Check that a changed package is installed again, and that programs of every user find it
  hosts: mailservers[0]
  gather_facts: false
  vars:
    __verify_modules: "{{ query('ansible.builtin.fileglob', playbook_dir ~ '/../../node/ha_mail/*.py') | sort }}"
  tasks:
    - name: Change a module by hand
      ansible.builtin.lineinfile:
        path: /usr/local/lib/ha-mail/ha_mail/files.py
        line: "# Changed by hand."

    - name: Apply the role
      ansible.builtin.include_role:
        name: node_library

    - name: Read what is installed
      ansible.builtin.stat:
        path: /usr/local/lib/ha-mail/ha_mail/{{ item | basename }}
      loop: "{{ __verify_modules }}"
      register: __verify_installed

    - name: Compare it with the role's files
      ansible.builtin.assert:
        that: item.stat.exists and item.stat.checksum == lookup('ansible.builtin.file', item.item, rstrip=false) | hash('sha1')
        fail_msg: "{{ item.item | basename }} differs from the role's file, or is missing"
        quiet: true
      loop: "{{ __verify_installed.results }}"
      loop_control:
        label: "{{ item.item | basename }}"

    # As the programs beside it start Python; many of them do not run as root.
    - name: Import every module as nobody
      ansible.builtin.command:
        argv: [setpriv, --reuid=nobody, --regid=nogroup, --clear-groups, python3, -SEc, "import {{ __verify_imports | join(', ') }}"]
        chdir: /usr/local/lib/ha-mail
      changed_when: false
      vars:
        __verify_imports: "{{ __verify_modules | map('basename') | map('regex_replace', '^(.*)[.]py$', 'ha_mail.\\1') | list }}"
