# Lists the last records of the archive's audit trail. Changes nothing.
#   -e since=2026-01-01 -e before=2026-02-01 -e limit=500 -e output=json
- name: Find the archive
  ansible.builtin.import_playbook: find-archive.yml

- name: Show the audit trail
  hosts: archive_host
  gather_facts: false
  tasks:
    - name: List
      ansible.builtin.import_tasks: tasks/archive-command.yml
      vars:
        archive_command: audit
        archive_inputs: [since, before, limit]
