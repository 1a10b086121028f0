# Follows a message through all mailservers: how it came in, what became of it for each recipient, and why. Changes nothing.
#   ansible-playbook -i inventories/mysite playbooks/trace-message.yml -e sender=example.com -e recipient=anna@example.org
#   -e sender=... -e recipient=... -e message_id=... -e "subject='two words'"    text, of which a part is enough; a message has to have all of them
#   -e "since='7 days ago'"                      how far back, as journalctl takes it, in UTC; by default 2 days
#   -e limit=50                                  how many messages, the latest first; by default 20
#   -e trace_message_timeout=300                 seconds for which a node searches; by default 60
#   -e trace_message_format=json                 everything as JSON
# With Internet mail it shows rspamd's verdict, and follows a forward across both of its queue ids.
# Subjects are found only if Postfix logs them. A node that cannot be reached is named, and the playbook fails then, with the rest still shown.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml

- name: Check the search criteria
  hosts: localhost
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Read the search criteria
      mail.ha.given_text:
        names: [sender, recipient, subject, message_id]
      register: trace_message_words

    - name: Check that there is a search term
      ansible.builtin.assert:
        that: trace_message_words.text | length > 0
        fail_msg: Nothing says which message; give at least one of -e sender=..., -e recipient=..., -e subject=... and -e message_id=...
        quiet: true

    - name: Refuse a format that does not exist
      ansible.builtin.assert:
        that: trace_message_format | default('text') in ['text', 'json']
        fail_msg: "trace_message_format: found '{{ trace_message_format | default('text') }}', expected text or json; give one of them."
        quiet: true

    - name: Refuse an invalid number of messages
      ansible.builtin.assert:
        that: limit | default(20) | int > 0
        fail_msg: "limit: found '{{ limit | default(20) }}', expected a number of messages, 1 or more."
        quiet: true

- name: Search the mail servers
  hosts: mailservers
  gather_facts: false
  vars:
    __trace_words: "{{ hostvars['localhost'].trace_message_words.text }}"
  tasks:
    - name: Find the message
      mail.ha.mail_log_info:
        sender: "{{ __trace_words.sender | default(omit) }}"
        recipient: "{{ __trace_words.recipient | default(omit) }}"
        subject: "{{ __trace_words.subject | default(omit) }}"
        message_id: "{{ __trace_words.message_id | default(omit) }}"
        since: "{{ since | default('2 days ago') }}"
        limit: "{{ limit | default(20) }}"
        timeout: "{{ trace_message_timeout | default(60) }}"
      register: trace_message_found
      ignore_unreachable: true
      failed_when: false # a node that cannot answer is part of the report

    # It may have been delivered, or sent on, by another node.
    - name: Build the query for all mail servers
      ansible.builtin.set_fact:
        __trace_question: "{{ ansible_play_hosts_all | mail.ha.mail_trace_question(hostvars, 'trace_message_found') }}"
      run_once: true

    - name: Follow the message from there
      mail.ha.mail_log_info:
        ids: "{{ __trace_question.ids }}"
        known: "{{ trace_message_found.queue_ids }}"
        since: "{{ __trace_question.since }}"
        timeout: "{{ trace_message_timeout | default(60) }}"
      when: trace_message_found.lines is defined and __trace_question.ids | length > 0
      register: trace_message_followed
      ignore_unreachable: true
      failed_when: false

- name: Report the message trace
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    # Saved as a fact, because a variable would be calculated again at every use.
    - name: Merge the results of all nodes
      ansible.builtin.set_fact:
        __trace: >-
          {{ groups['mailservers'] | default([]) | mail.ha.mail_trace(hostvars, ['trace_message_found', 'trace_message_followed'], __trace_search) }}
      vars:
        __trace_search: {words: "{{ trace_message_words.text }}", since: "{{ since | default('2 days ago') }}", limit: "{{ limit | default(20) | int }}"}

    - name: Show the trace
      mail.ha.show:
        text: "{{ {'messages': __trace.messages, 'missing': __trace.missing} if trace_message_format | default('text') == 'json' else __trace.text }}"

    - name: Fail if a mail server is missing from the trace
      ansible.builtin.assert:
        that: __trace.missing | length == 0
        fail_msg: "{{ __trace.missing | length }} of {{ groups['mailservers'] | length }} mailservers did not answer; see above."
        quiet: true
