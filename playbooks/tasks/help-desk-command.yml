# Runs ha-mail on the first mail server that answers, and shows the result. For a play on localhost.
#   help_desk_words      the command
#   help_desk_options    {variable: option}; the variables are read as text, never as templates
#   help_desk_flags      further options
#   help_desk_arguments  what follows the options
#   help_desk_changes    whether the command takes --dry-run, --reason and --person
#   help_desk_stdin      its standard input
- name: Read what was given
  mail.ha.given_text:
    names: "{{ help_desk_options | list + ['reason', 'person', 'format'] }}"
  register: __help_desk_given

- name: Check the format of the output
  ansible.builtin.assert:
    that: __help_desk_given.text.format | default('text') in ['text', 'json']
    fail_msg: "format: found '{{ __help_desk_given.text.format | default('text') }}', expected text or json."
    quiet: true

- name: Find a mail server that answers
  ansible.builtin.ping:
  delegate_to: "{{ item }}"
  loop: "{{ groups['mailservers'] }}"
  loop_control:
    break_when: __help_desk_reached.ping is defined
  ignore_unreachable: true
  register: __help_desk_reached

- name: Run the command there
  vars:
    __help_desk_nodes: "{{ __help_desk_reached.results | selectattr('ping', 'defined') | map(attribute='item') }}"
    __help_desk_all_options: >-
      {{ help_desk_options | combine({'reason': 'reason', 'person': 'person'} if help_desk_changes else {}) }}
    __help_desk_values: >-
      {{ {'person': __audit_person} | combine(__help_desk_given.text) | dict2items
         | selectattr('key', 'in', __help_desk_all_options) | items2dict }}
  block:
    - name: Check that one has answered
      ansible.builtin.assert:
        that: __help_desk_nodes | length > 0
        fail_msg: "None of {{ groups['mailservers'] | join(', ') }} can be reached by ssh. Nothing was changed."
        quiet: true

    - name: Run ha-mail
      ansible.builtin.command:
        # Each value follows its option after "=", so that none can be taken for an option.
        argv: >-
          {{ ['/usr/local/bin/ha-mail'] + help_desk_words + ['--json'] + help_desk_flags | default([])
             + (['--dry-run'] if ansible_check_mode and help_desk_changes else [])
             + __help_desk_values | map('extract', __help_desk_all_options) | map('regex_replace', '^', '--')
               | zip(__help_desk_values.values()) | map('join', '=') | list
             + (['--'] + help_desk_arguments if help_desk_arguments | default([]) else []) }}
        stdin: "{{ help_desk_stdin | default(omit, true) }}"
        expand_argument_vars: false
      delegate_to: "{{ __help_desk_nodes | first }}"
      register: __help_desk_run
      check_mode: false
      no_log: true # its input or output may be a password
      changed_when: __help_desk_run.stdout | default('') is match('{"changed". true')
      failed_when: false # judged below

- name: Show the result
  vars:
    __help_desk_result: >-
      {{ __help_desk_run.stdout | from_json if __help_desk_run.stdout | default('') is match('{')
         else {'text': '', 'problems': [__help_desk_run.stderr_lines | default([]) | last | default('', true)
                                        or __help_desk_run.msg ~ '. Run mail.ha.site, if ha-mail is missing.']} }}
    __help_desk_shown: >-
      {{ __help_desk_result | combine({'password': password_file, 'text': __help_desk_result.text
                                       | replace('shown only now: ' ~ __help_desk_result.password,
                                                 'in the file ' ~ password_file)})
         if 'password' in __help_desk_result else __help_desk_result }}
  block:
    - name: Save the generated password
      ansible.builtin.copy:
        dest: "{{ password_file }}"
        content: "{{ __help_desk_result.password }}\n"
        mode: '0600'
      no_log: true
      diff: false
      when: "'password' in __help_desk_result"

    - name: Show what ha-mail reports
      mail.ha.show:
        text: >-
          {{ __help_desk_shown if __help_desk_given.text.format | default('text') == 'json'
             else __help_desk_shown.text }}

    - name: Check that all was done
      ansible.builtin.assert:
        that: __help_desk_run.rc | default(1) == 0
        fail_msg: "{{ __help_desk_result.problems | join('\n') }}"
        quiet: true
