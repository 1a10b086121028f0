# Starts the loss ledger: it sends mail through all service VIPs and writes down every answer, until ledger-stop.yml.
# With mail_sites it uses the client addresses of both sites.
# A ledger that was killed continues where it stopped.
#   -e ledger_name=drill-7                      name of the ledger; by default "ledger"
#   -e ledger_from=ops1                         the host that sends the mail; by default `outside`. If ledger_settings has a foreign_domain, the
#                                               maildir of that domain has to be on this host
#   -e '{"ledger_accounts": ["anna@example.org"]}'   mailboxes to send to; by default all of mail_accounts that take mail and have no
#                                               quota or password of their own
#   -e '{"ledger_settings": {"rate": 5}}'            anything from ledger/settings.py
#   -e ledger_rehearse=true                     do not start, only check that it could: copies everything, and the prober connects to the service
#   -e '{"ledger_overrides": {"rate": 5}}'           changes to the inventory's ledger_settings for this run only
- name: 1. Check what the ledger needs
  hosts: localhost
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check that the inventory has the host that sends the mail
      ansible.builtin.assert:
        that: ledger_from | default('outside') in groups['all']
        fail_msg: The inventory has no host {{ ledger_from | default('outside') }} to send mail from; name one with -e ledger_from=HOST.
        quiet: true

    - name: Check that it can send to the accounts, and log in to them
      ansible.builtin.assert:
        that: __ledger_refusals | length == 0
        fail_msg: "{{ __ledger_refusals | join(' ') }}"
        quiet: true

    - name: Check that it will not use up the sending limits of the accounts
      ansible.builtin.assert:
        that: __ledger_limited | length == 0 or __ledger_limits | select('lt', __ledger_hourly) | list | length == 0
        fail_msg: >-
          The ledger would submit {{ __ledger_hourly | int }} messages an hour from each account, expected at most the
          sending limit of {{ __ledger_limits | min | default(0) | int }} an hour (the lower of
          rspamd_recipients_per_hour and rspamd_recipients_per_day / 24); their owners could not send. Add
          {{ __ledger_limited[:5] | join(', ') }}{{ ' and the others' if __ledger_limited[5:] else '' }} to
          rspamd_unlimited_accounts and run mail.ha.site, or choose test accounts with ledger_accounts.
        quiet: true
      vars:
        __ledger_server: "{{ hostvars[groups['mailservers'][0]] }}"
        # Both as hourly rates, because the ledger runs until it is stopped.
        __ledger_limits: >-
          {{ [__ledger_server.rspamd_recipients_per_hour | default(200) | int,
              __ledger_server.rspamd_recipients_per_day | default(1000) | int / 24] | select | list }}
        __ledger_unlimited: "{{ __ledger_server.rspamd_unlimited_accounts | default([]) | mail.ha.canonical }}"
        __ledger_all: "{{ [__ledger_accounts] | flatten }}"
        __ledger_limited: >-
          {{ __ledger_all | zip(__ledger_all | map('split', '@') | map('last')) | rejectattr(0, 'in', __ledger_unlimited)
             | rejectattr(1, 'in', __ledger_unlimited) | map('first') | list }}
        # Every second message is submitted.
        __ledger_hourly: >-
          {{ ({'rate': 20} | combine(ledger_settings | default({}), ledger_overrides | default({}))).rate | float
             * 1800 / __ledger_all | length }}
      when: __internet

- name: 2. Start the ledger
  hosts: "{{ ledger_from | default('outside') }}"
  gather_facts: false
  tasks:
    - name: Read which services are running
      ansible.builtin.service_facts:
      register: __ledger_services

    - name: Check that no ledger is running
      ansible.builtin.assert:
        that: __ledger_services.ansible_facts.services['ha-mail-ledger.service'].state | default('') != 'running'
        fail_msg: A ledger is already running on {{ inventory_hostname }}; stop it with mail.ha.ledger_stop first.
        quiet: true

    - name: Install the prober
      mail.ha.deploy:
        packages: "{{ ['python3-aiosmtplib', 'python3-aioimaplib'] + (['python3-dnspython'] if __two_sites else []) }}"
        files:
          - {path: ["{{ __ledger_program }}", "{{ __ledger_program }}/ledger"], state: directory, mode: '0700'}
          - {path: ["{{ __ledger_dir | dirname }}", "{{ __ledger_dir }}"], state: directory, mode: '0700'}
          - {path: "{{ __ledger_program }}/ledger/", src: "{{ query('ansible.builtin.fileglob', '../ledger/*.py') }}"}
          - {path: "{{ __ledger_program }}/", src: "{{ playbook_dir }}/../plugins/module_utils/_health/mail_clients.py"}

    - name: Trust the service's certificate
      ansible.builtin.import_tasks: tasks/trust-service.yml
      vars: {__trust_file: "{{ __ledger_dir }}/ca.crt"}
      when: not mail_service_certificate_file | default('')

    - name: Write the prober's settings
      ansible.builtin.copy:
        content: >-
          {{ __ledger_site | combine(__ledger_pair if __two_sites else {})
             | combine(ledger_settings | default({}), ledger_overrides | default({}), recursive=true) | to_json }}
        dest: "{{ __ledger_dir }}/site.json"
        mode: '0600'
      no_log: true
      vars:
        # Only services that are open to everybody: the prober is an ordinary client.
        __ledger_open: "{{ __services | selectattr('from', 'equalto', ['any']) }}"
        __ledger_pair:
          two_sites: true
          vips: "{{ mail_sites | map(attribute='client_addresses') | flatten }}"
          dns: >-
            {{ mail_site_dns | dict2items | selectattr('key', 'in', ['server', 'port']) | items2dict
               if mail_site_dns | default({}) else none }}
        __ledger_site:
          name: "{{ __ledger_name }}"
          vips: "{{ __client_addresses + (mail_service_vips | map(attribute='address6', default='') | select | list) }}"
          service_name: "{{ mail_service_name }}"
          ca_file: "{{ none if mail_service_certificate_file | default('') else __ledger_dir ~ '/ca.crt' }}"
          services: >-
            {{ ['smtp'] | product(__ledger_open | selectattr('protocol', 'equalto', 'smtp') | map(attribute='port'))
               | product(['submission'] | product(__ledger_open | selectattr('protocol', 'equalto', 'submission') | map(attribute='port')))
               | flatten(levels=1) }}
          implicit_tls: "{{ __services | selectattr('tls', 'equalto', 'implicit') | map(attribute='port') }}"
          ports: {smtp: "{{ mail_ports.smtp }}", submission: "{{ mail_ports.submissions }}", imap: "{{ mail_ports.imaps }}"}
          sender: ledger@{{ lab_foreign_domain | default(mail_service_name) }}
          accounts: "{{ dict(__ledger_accounts | zip(query('mail.ha.secret', *__ledger_files, make=false))) }}"

    - name: Start the prober, or only check that it could start
      ansible.builtin.command:
        cmd: "{{ __ledger_command }} {{ 'rehearse' if ledger_rehearse | default(false) | bool else 'start' }} --dir {{ __ledger_dir }}"
        chdir: "{{ __ledger_program }}"
      register: __ledger_result
      changed_when: true
      failed_when: false

    - name: Check that the prober has started
      ansible.builtin.assert:
        that: __ledger_result.rc == 0
        fail_msg: "{{ __ledger_result.stderr }}"
        quiet: true
