# Imports mailboxes from the old server of mail_import, which it never changes. See docs/migrating.md.
#   ansible-playbook mail.ha.import_mail -e step=copy -e domain=example.org [--check]
#   -e step=copy          closes the accounts here, relays their mail to the old server, and copies or catches up
#   -e step=cut-over      catches up a last time, and opens them here
#   -e step=stragglers    adds the mail that has reached the old server since
#   -e step=report        counts the messages there and on both copies here
#   -e step=cancel        before the cut-over: removes the imported mail, and opens the accounts as they were
#   -e address=anna@example.org,ben@example.org      instead of whole domains
#   -e passwords=FILE     the users' passwords on the old server, if it has no master user
#   -e workers=8          accounts at a time
#   -e accept=used,shrunk,unreadable,truncated,offline    overrides the refusals that name one of these
#   -e output=json
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml
  vars:
    __limit_hosts: "{{ ['localhost'] + [__import_host] | select('in', groups['all']) | list }}"

- name: Refuse to run over a newer format
  ansible.builtin.import_playbook: check-release.yml

- name: Check what is asked for
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Check the step and the old server
      ansible.builtin.assert:
        that: item.holds
        fail_msg: "{{ item.otherwise }}"
        quiet: true
      loop:
        - holds: "{{ step | default('') in ['copy', 'cut-over', 'stragglers', 'report', 'cancel'] }}"
          otherwise: "step: found '{{ step | default('') }}', expected copy, cut-over, stragglers, report or cancel."
        - holds: "{{ __import_host in __archive_candidates }}"
          otherwise: Found no mail_import, or no backup host for it. See docs/migrating.md.
      loop_control:
        label: ""

    - name: Select the host that imports
      ansible.builtin.add_host:
        name: "{{ __import_host }}"
        groups: import_host
      changed_when: false

- name: Check that mail for closed accounts will reach the old server
  hosts: mailservers
  gather_facts: false
  any_errors_fatal: true
  ignore_unreachable: true
  tasks:
    - name: Check that Postfix has the relay; if not, run mail.ha.site
      ansible.builtin.command:
        argv: [sh, -c,
               'postconf -h transport_maps | grep -q relayed.cf && grep -qF -- "$0" /etc/postfix/directory/relayed.cf',
               "old-server:{{ postfix_import_relay }}"]
        expand_argument_vars: false
      changed_when: false
      check_mode: false
      vars: {ansible_ssh_timeout: 5}
      any_errors_fatal: false # it would end the run for a node that is down, although that is ignored
      register: __import_relaying
      when: postfix_import_relay | length > 0 and step in ['copy', 'cut-over']

- name: Import the mailboxes
  hosts: import_host
  gather_facts: false
  vars:
    __import_as_user: [runuser, -u, ha-mail-backup, --]
    __import_result: "{{ __import_run.stdout | from_json if __import_run.stdout | default('') is match('{') else {} }}"
  tasks:
    - name: Read what was given
      mail.ha.given_text:
        names: [address, domain, accept, workers]
      register: __import_given

    - name: Look for the importer
      ansible.builtin.stat:
        path: /etc/ha-mail/import.json
        get_checksum: false
      register: __import_installed

    - name: Check that the site is set up for this import
      ansible.builtin.assert:
        that:
          - __import_installed.stat.exists
          - >-
            groups['mailservers'] | map('extract', hostvars, '__import_relaying')
            | map(attribute='rc', default=0) | select | list == []
        fail_msg: Found nodes without the settings of mail_import, expected all to have them. Run mail.ha.site.
        quiet: true

    - name: Name this run, and read the passwords
      ansible.builtin.set_fact:
        __import_name: "import{{ now(utc=true, fmt='%Y%m%d%H%M%S%f') }}"
        __import_options: >-
          {{ __import_given.text.keys() | map('regex_replace', '^', '--') | zip(__import_given.text.values())
             | map('join', '=') | list + (['--look'] if ansible_check_mode else []) }}
        # So that an error in the file is shown, which no_log would hide below.
        __import_login_count: "{{ lookup('mail.ha.import_logins', passwords) | length if passwords is defined else 0 }}"

    - name: Run the step
      check_mode: false
      block:
        - name: Start it; it continues if this playbook is stopped
          ansible.builtin.command:
            argv: >-
              {{ __import_as_user + ['/usr/local/lib/ha-mail/import-mail', step, '--logins']
                 + ['--progress=' ~ __import_name] + __import_options }}
            stdin: "{{ (lookup('mail.ha.import_logins', passwords) if passwords is defined else {}) | to_json }}"
            expand_argument_vars: false
          async: 8640000
          poll: 0
          register: __import_job
          changed_when: false
          no_log: true

        - name: Follow it
          ansible.builtin.command:
            argv: >-
              {{ __import_as_user + ['/usr/local/lib/ha-mail/backup', 'follow', __import_name,
                                     '--seconds=' ~ [5 + item, 300] | min] }}
          loop: "{{ range(3000) | list }}"
          loop_control:
            label: "{{ (__import_progress.stdout | default('{}', true) | from_json).line | default('') }}"
            break_when: __import_progress.rc | default(1) != 0 or (__import_progress.stdout | from_json).ended
          register: __import_progress
          changed_when: false

        - name: Wait for its result
          ansible.builtin.async_status:
            jid: "{{ __import_job.ansible_job_id }}"
          register: __import_run
          until: __import_run is finished
          retries: 8640000
          delay: 1
          changed_when: false
          failed_when: false # judged below
          no_log: true

        # It has the passwords, among the arguments of the command.
        - name: Delete the record of the job
          ansible.builtin.async_status:
            jid: "{{ __import_job.ansible_job_id }}"
            mode: cleanup
          changed_when: __import_result.changed | default(false)

    - name: Show the report
      mail.ha.show:
        text: >-
          {{ __import_result.accounts if output | default('') == 'json' else __import_result.text ~ __import_hint }}
      vars:
        __import_hint: >-
          {{ '\nImported mail is not in the archive until you run mail.ha.archive_mailboxes.'
             if __archived and step in ['cut-over', 'stragglers'] else '' }}
      when: __import_result | length > 0

    - name: Check that every account is complete
      ansible.builtin.assert:
        that: __import_run.rc | default(1) == 0
        fail_msg: >-
          {{ __import_result.failed | length ~ ' accounts have problems, which the report names: '
             ~ __import_result.failed[:20] | join(', ') if __import_result
             else (__import_run.stderr | default('', true))[-1000:]
             ~ ' The import has stopped. The same command resumes it.' }}
        quiet: true
