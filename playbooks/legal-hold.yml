# Places, lists and releases legal holds. Held mail neither expires nor can be erased.
#   ansible-playbook mail.ha.legal_hold
#   -e state=place -e case=NAME -e address=anna@example.org,ben@example.org -e reason=... [--check]
#      -e since=2025-01-01 -e before=2026-01-01      only the mail of these days
#   -e state=release -e case=NAME -e reason=...      two people have to run this; -e person=NAME
- name: Find the archive
  ansible.builtin.import_playbook: find-archive.yml

- name: Check the release and the secrets
  ansible.builtin.import_playbook: check-release.yml

- name: Legal holds
  hosts: archive_host
  gather_facts: false
  tasks:
    - name: Check what is asked for
      ansible.builtin.assert:
        that: state | default('list') in ['list', 'place', 'release'] and (state is defined or case is not defined)
        fail_msg: "state: found '{{ state | default('') }}', expected place or release for a case, or list."
        quiet: true

    - name: Place, list or release
      ansible.builtin.import_tasks: tasks/archive-command.yml
      vars:
        archive_command: "{{ {'list': 'holds', 'place': 'hold', 'release': 'release'}[state | default('list')] }}"
        archive_inputs: "{{ [] if archive_command == 'holds' else ['case', 'address', 'since', 'before', 'reason'] }}"
        archive_options: "{{ ['--look'] if ansible_check_mode and archive_command != 'holds' else [] }}"
