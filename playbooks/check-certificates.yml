# Lists the certificates that each node really serves, on every port, by the day on which they end. Fails if one is wrong or could not be read;
# changes nothing.
#   -e check_certificates_format=json        the whole report as JSON
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml

- name: Check from the load balancers which certificates clients are served
  hosts: loadbalancers
  gather_facts: false
  tasks:
    - name: Refuse a format that does not exist
      ansible.builtin.assert:
        that: check_certificates_format | default('text') in ['text', 'json']
        quiet: true
        fail_msg: "check_certificates_format: found '{{ check_certificates_format | default('text') }}', expected text or json; give one of them."
      run_once: true

    - name: Read the certificates of the service
      mail.ha.certificate_served_info:
        ca_file: "{{ omit if __certificates_external else '/etc/ha-mail/tls/ca.crt' }}"
        # A 45-day certificate is renewed only with about 15 days left.
        min_days: "{{ 7 if __acme_service else omit }}"
        endpoints: "{{ __mailservers | mail.ha.endpoints(__service_endpoints, mail_service_name) }}"
      register: check_certificates_service
      ignore_unreachable: true
      failed_when: false # what could not be asked is part of the report

- name: Check which certificates the databases show to each other
  hosts: databases
  gather_facts: false
  tasks:
    - name: Read the certificates of the databases
      mail.ha.certificate_served_info:
        ca_file: /etc/ha-mail/tls/ca.crt
        endpoints: "{{ __databases | mail.ha.endpoints(__check_certificates_ports) }}"
      vars:
        __check_certificates_ports:
          - {port: "{{ mail_ports.postgresql }}", starttls: postgresql}
          - {port: "{{ mail_ports.patroni }}"}
          - {port: "{{ mail_ports.etcd_client }}"}
          - {port: "{{ mail_ports.etcd_peer }}"}
      register: check_certificates_databases
      ignore_unreachable: true
      failed_when: false

- name: Check which certificates the mail servers show to each other
  hosts: mailservers
  gather_facts: false
  tasks:
    - name: With two sites, read the mode of this one
      ansible.builtin.import_tasks: tasks/check-site.yml

    - name: Read the certificates of the seats
      mail.ha.certificate_served_info:
        ca_file: /etc/ha-mail/tls/ca.crt
        endpoints: "{{ mail_seats | mail.ha.members_of_seats(mail_internal_domain) | mail.ha.endpoints(__seat_endpoints) }}"
      register: check_certificates_seats
      ignore_unreachable: true
      failed_when: false
      # Only the seats of the active site take connections.
      when: hostvars['localhost'].__own_site_mode | default('active') in ['active', 'unknown']

- name: List the certificates
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    # The site's variables, as the hosts see them.
    __check_certificates_node: "{{ hostvars[groups['all'][0]] }}"
    __check_certificates_seats: "{{ __own_site_mode | default('active') in ['active', 'unknown'] }}"
    __check_certificates_authority: "{{ __check_certificates_node.certificates_authority_dir }}/ca.crt"
  tasks:
    - name: Read the expiry date of the internal CA
      community.crypto.x509_certificate_info:
        content: "{{ lookup('ansible.builtin.file', __check_certificates_authority) }}"
      register: __check_certificates_own
      when: __check_certificates_authority is file

    # Saved as a fact, because a variable would be calculated again at every use.
    - name: Build the certificate report
      ansible.builtin.set_fact:
        __check_certificates: >-
          {{ {'check_certificates_service': groups['loadbalancers'] | default([]), 'check_certificates_databases': groups['databases'] | default([]),
              'check_certificates_seats': groups['mailservers'] | default([]) if __check_certificates_seats else []}
             | mail.ha.certificate_report(hostvars, __check_certificates_node.mail_ports, __check_certificates_own) }}

    - name: Show the certificates
      mail.ha.show:
        text: >-
          {{ __check_certificates | dict2items | rejectattr('key', 'equalto', 'text') | items2dict
             if check_certificates_format | default('text') == 'json' else __check_certificates.text }}

    - name: Say that the seats were left out
      mail.ha.show:
        text: The seats were not asked, because this site is {{ __own_site_mode }}. They use node.crt, which mail.ha.check_health watches.
      when: not __check_certificates_seats and check_certificates_format | default('text') == 'text'

    - name: Give the result to the next job
      ansible.builtin.set_stats:
        data:
          check_certificates_result:
            healthy: "{{ __check_certificates.problems | length == 0 }}"
            problems: "{{ __check_certificates.problems | length }}"
            first_problem: "{{ __check_certificates.problems | first | default('') }}"

    - name: Fail on certificate problems
      ansible.builtin.assert:
        that: __check_certificates.problems | length == 0
        quiet: true
        fail_msg: >-
          {{ __check_certificates.problems | length }} findings, first: {{ __check_certificates.problems | first | default('') }} See above.
