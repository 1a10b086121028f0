# Compares a stopped ledger with every mailbox, removes its mail, and fetches the report to mail_state_dir/ledger/NAME/: report.html for people,
# report.json, report.xml (JUnit), and the ledger itself. Fails if mail was lost, or duplicated without a known reason.
# Takes -e ledger_name and -e ledger_from, as ledger-start.yml does, and
#   -e ledger_events=FILE      JSON lines {time, kind, text} on the control node: what was done to the service, for the time line
#   -e ledger_patience=0       seconds to wait for mail that has not arrived yet; by default ledger_settings.stragglers
#   -e ledger_keep=true        leave the mail in the mailboxes
#   -e ledger_judge=false      write the report, but never fail because of its result
- name: Check the arguments
  hosts: localhost
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check that the inventory has the host with the ledger
      ansible.builtin.assert:
        that: ledger_from | default('outside') in groups['all']
        fail_msg: The inventory has no host {{ ledger_from | default('outside') }} that could hold a ledger; name it with -e ledger_from=HOST.
        quiet: true

- name: Compare the ledger with the mailboxes
  hosts: "{{ ledger_from | default('outside') }}"
  gather_facts: false
  vars:
    __ledger_results: "{{ mail_state_dir }}/ledger/{{ __ledger_name }}/"
  tasks:
    - name: Look for the ledger
      ansible.builtin.stat:
        path: "{{ __ledger_dir }}/ledger.jsonl"
      register: __ledger_there

    - name: Check that the ledger is on this host
      ansible.builtin.assert:
        that: __ledger_there.stat.exists
        fail_msg: There is no ledger {{ __ledger_name }} on {{ inventory_hostname }}; mail.ha.ledger_start starts one.
        quiet: true

    - name: Copy the events
      ansible.builtin.copy:
        src: "{{ ledger_events }}"
        dest: "{{ __ledger_dir }}/events.jsonl"
        mode: '0644'
      when: ledger_events is defined

    - name: Compare the ledger with every mailbox
      ansible.builtin.command:
        cmd: >-
          {{ __ledger_command }} report --dir {{ __ledger_dir }} {{ '--events ' ~ __ledger_dir ~ '/events.jsonl' if ledger_events is defined else '' }}
          {{ '--patience ' ~ ledger_patience if ledger_patience is defined else '' }} {{ '--keep' if ledger_keep | default(false) | bool else '' }}
        chdir: "{{ __ledger_program }}"
      register: __ledger_result
      changed_when: true
      failed_when: false

    - name: Check that the comparison worked
      ansible.builtin.assert:
        that: __ledger_result.rc == 0
        fail_msg: "{{ __ledger_result.stderr }}"
        quiet: true

    - name: Fetch the report
      ansible.builtin.fetch:
        src: "{{ __ledger_dir }}/{{ item }}"
        dest: "{{ __ledger_results }}"
        flat: true
      loop: [report.html, report.json, report.xml, ledger.jsonl]

    - name: Show the verdict
      mail.ha.show:
        text: "{{ (__ledger_result.stdout | from_json).verdict.sentences + ['The report: ' ~ __ledger_results ~ 'report.html'] }}"

    - name: Fail if mail was lost or duplicated
      ansible.builtin.assert:
        that: (__ledger_result.stdout | from_json).verdict.ok
        fail_msg: "{{ (__ledger_result.stdout | from_json).verdict.sentences | first }}"
        quiet: true
      when: ledger_judge | default(true) | bool
