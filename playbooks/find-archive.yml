# The first play of the archive's playbooks: puts its host into the group archive_host. Changes nothing.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml
  vars:
    __limit_hosts: "{{ ['localhost'] + [__archive_host] | select('in', groups['all']) | list }}"

- name: Find the archive
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Check that this site has the archive
      ansible.builtin.assert:
        that: __archive_host in __backups | map(attribute='name')
        fail_msg: >-
          {{ 'The archive is on ' ~ __archive_host ~ ', expected a backup host of this inventory. Use the inventory
              of its site.' if __archive_host else 'Found no archive, expected one. See docs/archive.md.' }}
        quiet: true

    - name: Select its host
      ansible.builtin.add_host:
        name: "{{ __archive_host }}"
        groups: archive_host
      changed_when: false
