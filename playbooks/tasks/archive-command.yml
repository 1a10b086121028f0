# Runs a command of /usr/local/lib/ha-mail/archive on the archive's host, and shows the result. For a play on that host.
#   archive_command     its name
#   archive_inputs      the variables that become its options; they are read as text, never as templates
#   archive_options     further options
#   archive_stdin       its standard input
# The result is __archive_result.
- name: Read what was given
  mail.ha.given_text:
    names: "{{ archive_inputs + ['person', 'output'] }}"
  register: __archive_given

- name: Check the form of the output
  ansible.builtin.assert:
    that: __archive_given.text.output | default('text') in ['text', 'json']
    fail_msg: "output: found '{{ __archive_given.text.output | default('') }}', expected text or json."
    quiet: true

- name: Ask the archive; see "journalctl -ft ha-mail-archive" there for progress
  ansible.builtin.command:
    # Each value follows its option after "=", so that none can be taken for an option.
    argv: >-
      {{ ['/usr/local/lib/ha-mail/archive', archive_command, '--json'] + archive_options | default([])
         + __archive_values | map('replace', '_', '-') | map('regex_replace', '^', '--')
           | zip(__archive_values.values()) | map('join', '=') | list }}
    stdin: "{{ archive_stdin | default(omit) }}"
    expand_argument_vars: false
  vars:
    __archive_values: >-
      {{ {'person': __audit_person} | combine(__archive_given.text) | dict2items
         | rejectattr('key', 'eq', 'output') | items2dict }}
  register: __archive_run
  check_mode: false
  changed_when: __archive_run.stdout | default('') is search('"changed". true')
  failed_when: false # judged below

- name: Read the result
  ansible.builtin.set_fact:
    __archive_result: >-
      {{ __archive_run.stdout | from_json if __archive_run.stdout | default('') is match('{')
         else {'text': '', 'problems': [__archive_run.stderr | default('', true) or __archive_run.msg
                                        ~ '. Run mail.ha.site, if the archive is not installed yet.']} }}

- name: Show the result
  mail.ha.show:
    text: "{{ __archive_result if __archive_given.text.output | default('') == 'json' else __archive_result.text }}"

- name: Check that the archive found no problem
  ansible.builtin.assert:
    that: __archive_run.rc | default(1) == 0
    fail_msg: "{{ __archive_result.problems | join('\n') }}"
    quiet: true
