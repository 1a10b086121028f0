# Merges the histories of the monitors that answer, for __availability_period. Never fails: if __availability.rc is 0,
# its stdout is JSON with report, text and html.
- name: Read the history of each monitor
  ansible.builtin.command: /usr/local/lib/ha-mail/prober export
  delegate_to: "{{ item }}"
  loop: "{{ groups['monitors'] | sort }}"
  register: __availability_exports
  ignore_unreachable: true
  check_mode: false
  changed_when: false
  failed_when: false # the report names the monitors that are missing

- name: Merge the histories
  ansible.builtin.command:
    cmd: /usr/local/lib/ha-mail/prober merge
    stdin: "{{ __availability_period | default({}) | combine({'exports': __availability_texts}) | to_json }}"
  delegate_to: "{{ __availability_answers | map(attribute='item') | first | default('localhost') }}"
  vars:
    __availability_answers: >-
      {{ __availability_exports.results | selectattr('rc', 'defined') | selectattr('rc', 'equalto', 0) | list }}
    __availability_texts: >-
      {{ dict(groups['monitors'] | product([''])) | combine(__availability_answers | items2dict('item', 'stdout')) }}
  when: __availability_answers | length > 0
  register: __availability
  ignore_unreachable: true
  check_mode: false
  changed_when: false
  failed_when: false # the caller decides
