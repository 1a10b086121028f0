- name: Check that every service is measured
  hosts: monitors
  gather_facts: false
  tasks:
    - name: Wait for time in which all probes succeeded
      ansible.builtin.command: /usr/local/lib/ha-mail/prober report --since "2 minutes ago"
      register: __verify_prober_report
      until: (__verify_prober_report.stdout | from_json).overall.good_seconds > 0
      retries: 36
      delay: 5
      changed_when: false

    - name: Expect a metric for each seat
      ansible.builtin.command: grep -c ^ha_mail_probe_seat_down_seconds /run/ha-mail-metrics/prober.prom
      register: __verify_prober_seats
      changed_when: false
      failed_when: __verify_prober_seats.stdout | int != mail_seats | length

    - name: Expect that an invalid time is refused
      ansible.builtin.command: /usr/local/lib/ha-mail/prober report --since soon
      register: __verify_prober_refusal
      changed_when: false
      failed_when: "'expected a time such as' not in __verify_prober_refusal.stderr"

- name: Check that probe messages do not accumulate
  hosts: mailservers[0]
  gather_facts: false
  tasks:
    - name: Expect at most one message of each monitor in all folders of a probe account
      ansible.builtin.command: doveadm search -u {{ prober_seats | first }}@{{ prober_domain }} all
      register: __verify_prober_messages
      changed_when: false
      until:
        - __verify_prober_messages.rc == 0
        - __verify_prober_messages.stdout_lines | length <= groups['monitors'] | length
      # Messages that an earlier test's outage has delayed stay until the seat's next round trip.
      retries: "{{ (prober_seats | length + 1) * 6 }}"
      delay: 10
