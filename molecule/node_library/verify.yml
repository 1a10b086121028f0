- name: Check that a modified version is replaced, and that every user can run it
  hosts: mailservers[0]
  gather_facts: false
  vars:
    __verify_source: "{{ playbook_dir }}/../../node"
    __verify_modules: "{{ query('ansible.builtin.fileglob', __verify_source ~ '/ha_mail/*.py') | sort }}"
  tasks:
    # Files that no daemon imports, so that later scenarios find nothing to restart.
    - name: Modify a program and add a module by hand
      ansible.builtin.lineinfile:
        path: /usr/local/lib/ha-mail/current/{{ item }}
        line: "# Changed by hand."
        create: true
        mode: '0644'
      loop: [bin/check-clock, stray.py]

    - name: Apply the role
      ansible.builtin.include_role:
        name: node_library

    - name: Read what is installed
      ansible.builtin.stat:
        path: /usr/local/lib/ha-mail/current/{{ item }}
      loop: [bin/check-clock, stray.py]
      register: __verify_installed

    - name: Compare it with the project
      ansible.builtin.assert:
        that:
          - >-
            __verify_installed.results[0].stat.checksum
            == lookup('ansible.builtin.file', __verify_source ~ '/bin/check-clock', rstrip=false) | hash('sha1')
          - not __verify_installed.results[1].stat.exists
        fail_msg: The changes made by hand are still there
        quiet: true

    - name: Import every module of the library, and run a program, as nobody
      ansible.builtin.command:
        argv: "{{ ['setpriv', '--reuid=nobody', '--regid=nogroup', '--clear-groups'] + item }}"
        chdir: /usr/local/lib/ha-mail
      loop:
        - [python3, -SEc, "import {{ __verify_imports | join(', ') }}"]
        - [python3, -Ec, "import prometheus_client, systemd.daemon"]
        - [./maintenance, --help]
      changed_when: false
      vars:
        __verify_imports: "{{ __verify_modules | map('basename') | map('regex_replace', '^(.*)[.]py$', 'ha_mail.\\1') | list }}"
