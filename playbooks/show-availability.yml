# Shows the measured availability: percentage, error budget, MTTR, MTBF and outages. Changes nothing on the nodes.
#   -e since=2026-03-01 -e until=2026-04-01    in UTC; also 2026-03-01T14:30 or "since='7 days ago'"; by default 30 days
#   -e show_availability_format=json           everything as JSON
#   -e show_availability_html=/tmp/march.html  also write one HTML page
# One monitor is enough; the report names those that do not answer.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml

- name: Report the measured availability
  hosts: localhost
  gather_facts: false
  vars:
    __availability_result: "{{ __availability.stdout | from_json }}"
    __availability_format: "{{ show_availability_format | default('text') }}"
  tasks:
    - name: Check that monitoring is on
      ansible.builtin.assert:
        that: __monitored
        fail_msg: >-
          Found no monitoring, expected mail_monitoring: true and a host in the group monitors. Set both and run
          mail.ha.site; availability is measured from then on.
        quiet: true

    - name: Refuse a format that does not exist
      ansible.builtin.assert:
        that: __availability_format in ['text', 'json']
        fail_msg: >-
          show_availability_format: found '{{ __availability_format }}', expected text or json. For an HTML page, use
          -e show_availability_html=FILE.
        quiet: true

    - name: Read the period
      mail.ha.given_text:
        names: [since, until]
      register: __availability_given

    - name: Read the measured availability
      ansible.builtin.import_tasks: tasks/read-availability.yml
      vars:
        __availability_period: "{{ __availability_given.text }}"

    - name: Check that there is a report
      ansible.builtin.assert:
        that: __availability.rc | default(1) == 0
        fail_msg: "{{ __availability.stderr | default(__availability_silent, true) }}"
        quiet: true
      vars:
        __availability_silent: >-
          Found no prober that answers on {{ groups['monitors'] | join(', ') }}, expected at least one. Check ssh to
          these hosts, and that mail.ha.site has run since monitoring was turned on.

    - name: Show the availability
      mail.ha.show:
        text: "{{ __availability_result.report if __availability_format == 'json' else __availability_result.text }}"

    - name: Write the HTML page
      ansible.builtin.copy:
        content: "{{ __availability_result.html }}"
        # A relative path would otherwise start at the playbook's directory.
        dest: "{{ show_availability_html | expanduser | realpath }}"
        mode: '0644'
      when: show_availability_html | default('') | length > 0
