# Acknowledges open alerts, which stops their escalation and repeats for some time. One working monitor is enough.
#   ansible-playbook -i inventories/mysite playbooks/acknowledge.yml      all open pages, for an hour
#   -e alert=NodeDown                only this alert, of any level
#   -e node=mail2                    only alerts about this node
#   -e minutes=240                   for how long, at most a week; 0 withdraws the acknowledgement
#   -e "comment='disk is ordered'"   a note for your colleagues
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml

- name: Check the request
  hosts: localhost
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Refuse a site without monitoring
      ansible.builtin.assert:
        that: groups['monitors'] | default([]) | length > 0 and hostvars[groups['monitors'][0]]['__monitored']
        fail_msg: "Found no monitoring, expected mail_monitoring: true and a group monitors; see docs/monitoring.md."
        quiet: true

    - name: Refuse an invalid duration
      ansible.builtin.assert:
        that: minutes | default(60) | string is match('[0-9]+$') and minutes | default(60) | int <= 10080
        fail_msg: "minutes: found '{{ minutes | default(60) }}', expected 0 to 10080 (a week); give a whole number."
        quiet: true

    - name: Read the selection
      mail.ha.given_text:
        names: [alert, node, comment, awx_user_name]
      register: acknowledge_given

# On every monitor, because they cannot share silences while they are partitioned.
- name: Acknowledge alerts
  hosts: monitors
  gather_facts: false
  vars:
    __given: "{{ hostvars['localhost'].acknowledge_given.text }}"
  tasks:
    - name: Update the silences
      mail.ha.alert_acknowledgement:
        address: "{{ __alertmanager_api.address | default(mail_address) }}"
        port: "{{ __alertmanager_api.port | default(mail_ports.alertmanager) }}"
        ca_file: "{{ __alertmanager_api.ca_file | default(omit) }}"
        password_file: "{{ __alertmanager_api.password_file | default(omit) }}"
        alert: "{{ __given.alert | default('') }}"
        node: "{{ __given.node | default('') }}"
        minutes: "{{ minutes | default(60) }}"
        comment: "{{ __given.comment | default('') }}"
        author: >-
          {{ __given.awx_user_name | default('') or lookup('ansible.builtin.env', 'SUDO_USER')
             or lookup('ansible.builtin.env', 'USER') or 'unknown' }}
      register: acknowledge_result
      ignore_unreachable: true
      failed_when: false # a monitor that cannot answer is part of the report

- name: Report the acknowledgement
  hosts: localhost
  gather_facts: false
  vars:
    __answers: >-
      {{ groups['monitors'] | map('extract', hostvars) | map(attribute='acknowledge_result', default={})
         | selectattr('alerts', 'defined') }}
    __alerts: "{{ __answers | map(attribute='alerts') | flatten | unique | sort }}"
    __minutes: "{{ minutes | default(60) | int }}"
  tasks:
    - name: Show the result
      mail.ha.show:
        text: |
          {% for monitor in groups['monitors'] | sort if hostvars[monitor].acknowledge_result.alerts is not defined %}
          {{ monitor }} did not answer: {{ hostvars[monitor].acknowledge_result.msg | default('it was left out') }}
          {% endfor %}
          {% for line in __alerts %}
          {{ line }}: {{ 'would be ' if ansible_check_mode else '' -}}
          {{ 'acknowledged for ' ~ __minutes ~ ' min' if __minutes else 'no longer acknowledged' }}
          {% endfor %}
          {{ __answers | length }} of {{ groups['monitors'] | length }} monitors answered.

    - name: Fail if no monitor answered
      ansible.builtin.assert:
        that: __answers | length > 0
        fail_msg: No monitor answered, expected at least one; see the reasons above.
        quiet: true

    - name: Fail if nothing matched
      ansible.builtin.assert:
        that: __alerts | length > 0
        fail_msg: >-
          Found no matching {{ 'alert' if __minutes else 'acknowledgement' }}; select one with -e alert=NAME.
          Open alerts: {{ __answers | map(attribute='open') | flatten | unique | sort | join(', ') or 'none' }}.
        quiet: true
