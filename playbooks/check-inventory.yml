# Check the whole inventory without touching a node:  ansible-playbook -i inventories/mysite playbooks/check-inventory.yml
# It reports all errors and warnings at once and fails when there is an error. Also the first play of site.yml. Every other playbook that reaches hosts
# begins with the same check, by callback_plugins/check_inventory.py, whatever --limit and --tags leave of it.
- name: Check the inventory
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [always]
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  roles:
    - role: validate_inventory
  post_tasks:
    - name: Report that the inventory has no errors
      mail.ha.show:
        text: The inventory has no errors; no host was touched.

    # Not a warning of the check, which other playbooks would repeat.
    - name: Say how to turn monitoring on
      mail.ha.show:
        text: |-
          Monitoring is off, so nobody is paged. To turn it on, put two hosts into the group monitors and set
          mail_monitoring: true (docs/monitoring.md). mail_monitoring: false hides this hint.
      when: groups['all'] | map('extract', hostvars) | selectattr('mail_monitoring', 'defined') | list | length == 0

    - name: Say how to turn Internet mail on
      mail.ha.show:
        text: |-
          Internet mail is off, so mail is not DKIM-signed, spam is not filtered and sending is not limited. To turn it
          on, follow "An existing site" in docs/going-live.md. mail_internet: false hides this hint.
      when: groups['all'] | map('extract', hostvars) | selectattr('mail_internet', 'defined') | list | length == 0
