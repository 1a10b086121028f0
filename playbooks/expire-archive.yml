# Applies the retention now; the archive does that each night. It says how many messages are due.
#   ansible-playbook mail.ha.expire_archive -e reason=... [--check] -e confirm=NUMBER -e person=NAME
#   -e accept_clock=true      the date is right, although the clock has jumped or the host was off
- name: Find the archive
  ansible.builtin.import_playbook: find-archive.yml

- name: Check the release and the secrets
  ansible.builtin.import_playbook: check-release.yml

- name: Apply the retention of the archive
  hosts: archive_host
  gather_facts: false
  tasks:
    - name: Expire
      ansible.builtin.import_tasks: tasks/archive-command.yml
      vars:
        archive_command: expire
        archive_inputs: [reason, confirm]
        archive_options: "{{ ['--look'] * ansible_check_mode + ['--accept-clock'] * (accept_clock | default(false) | bool) }}"
