# Archives what mailboxes hold and SMTP has not brought, such as imported mail. No message is stored twice.
#   ansible-playbook mail.ha.archive_mailboxes -e reason=... [-e address=anna@example.org,ben@example.org]
- name: Find the archive
  ansible.builtin.import_playbook: find-archive.yml

- name: Check the release and the secrets
  ansible.builtin.import_playbook: check-release.yml

- name: Take mailboxes into the archive
  hosts: archive_host
  gather_facts: false
  tasks:
    - name: Take them in
      ansible.builtin.import_tasks: tasks/archive-command.yml
      vars:
        archive_command: take-in
        archive_inputs: [address, reason]
        archive_options: "{{ ['--look'] if ansible_check_mode else [] }}"
