# Sends a test page from every monitor through every receiver, without escalation delays, and fails unless each one is
# accepted. This pages real people.
#   ansible-playbook -i inventories/mysite playbooks/check-alerts.yml
#   -e receiver=on-call              only this receiver
#   -e check_alerts_timeout=120      seconds to wait for the receivers; by default 60
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml
  vars:
    __limit_hosts: "{{ ['localhost'] + groups['monitors'] | default([]) }}"

- name: Check the request
  hosts: localhost
  gather_facts: false
  any_errors_fatal: true
  vars:
    __monitor: "{{ groups['monitors'] | default([]) | first | default('') }}"
    __names: "{{ hostvars[__monitor].mail_alert_receivers | default([]) | map(attribute='name') | map('string') }}"
  tasks:
    - name: Refuse a site without monitoring
      ansible.builtin.assert:
        that: __monitor != '' and hostvars[__monitor]['__monitored']
        fail_msg: "Found no monitoring, expected mail_monitoring: true and a group monitors; see docs/monitoring.md."
        quiet: true

    - name: Select the receivers
      ansible.builtin.set_fact:
        __check_alerts_names: "{{ __names | select('eq', receiver | string) if receiver | default('') else __names }}"

    - name: Refuse a test without a receiver
      ansible.builtin.assert:
        that: __check_alerts_names | length > 0
        fail_msg: >-
          Found no receiver to test, expected one of mail_alert_receivers ({{ __names | join(', ') or 'empty' }});
          see docs/alerts.md.
        quiet: true

    - name: Refuse an invalid timeout
      ansible.builtin.assert:
        that: check_alerts_timeout | default(60) | string is match('[1-9][0-9]{0,2}$')
        fail_msg: >-
          check_alerts_timeout: found '{{ check_alerts_timeout | default(60) }}', expected 1 to 999 seconds; give a
          whole number.
        quiet: true

# From every monitor, because each has to reach the receivers when the others are down.
- name: Test the receivers
  hosts: monitors
  gather_facts: false
  tasks:
    - name: Send the test pages
      mail.ha.alert_receiver_check:
        address: "{{ __alertmanager_api.address | default(mail_address) }}"
        port: "{{ __alertmanager_api.port | default(mail_ports.alertmanager) }}"
        ca_file: "{{ __alertmanager_api.ca_file | default(omit) }}"
        password_file: "{{ __alertmanager_api.password_file | default(omit) }}"
        monitor: "{{ inventory_hostname }}"
        receivers: "{{ hostvars['localhost']['__check_alerts_names'] }}"
        timeout: "{{ check_alerts_timeout | default(60) }}"
      register: check_alerts_result
      ignore_unreachable: true
      failed_when: false # failures are part of the report

- name: Report the test
  hosts: localhost
  gather_facts: false
  vars:
    __results: >-
      {{ groups['monitors'] | sort | map('extract', hostvars) | map(attribute='check_alerts_result', default={}) }}
  tasks:
    - name: Show the result
      mail.ha.show:
        text: |
          {% for monitor, result in groups['monitors'] | sort | zip(__results) %}
          {% for line in result.lines | default([monitor ~ ': FAILED: ' ~ result.msg | default('no result')]) %}
          {{ line }}
          {% endfor %}
          {% endfor %}

    - name: Fail unless every test page was accepted
      ansible.builtin.assert:
        that: __results | map(attribute='passed', default=false) is all
        fail_msg: Not every receiver accepted a page from every monitor; repair what is marked FAILED above.
        quiet: true
