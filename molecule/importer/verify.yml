- name: The importer reaches the old server, and leaves an account open that is unknown there
  hosts: backups
  gather_facts: false
  tasks:
    - name: Ask for an account of the lab
      ansible.builtin.command: >-
        runuser -u ha-mail-backup -- /usr/local/lib/ha-mail/import-mail copy --address=dave@beta.test
      register: __verify_run
      changed_when: false
      failed_when: __verify_run.rc != 1

    - name: Check the report
      ansible.builtin.assert:
        that:
          - __verify_report.problems[0] is search('refuses the login dave@beta.test')
          - __verify_report.state == 'not begun'
          - __verify_report.primary == __verify_report.replica
      vars:
        __verify_report: "{{ (__verify_run.stdout | from_json).accounts[0] }}"

    - name: Run the health check
      ansible.builtin.command: /usr/local/lib/ha-mail/import-mail status
      changed_when: false
