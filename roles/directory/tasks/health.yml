- name: Use the directory as its users do
  ansible.builtin.command:
    argv: [psql, --no-psqlrc, --no-align, --tuples-only, "--dbname={{ __directory_way.target }}", "--command={{ __directory_way.query }}"]
  environment:
    PGPASSWORD: "{{ directory_writer_password }}"
  loop: "{{ __directory_ways if __directory_access | default('write') == 'write' else __directory_ways[:1] }}"
  loop_control:
    loop_var: __directory_way
    label: "{{ __directory_way.name }}"
  register: __directory_health
  changed_when: false
  failed_when: false
  until: __directory_health.rc == 0
  retries: 10
  delay: 1

- name: The directory answers
  ansible.builtin.assert:
    that: __directory_health.results | rejectattr('rc', 'equalto', 0) | length == 0
    quiet: true
    fail_msg: >-
      {% for result in __directory_health.results | rejectattr('rc', 'equalto', 0) -%}
      {{ result.__directory_way.name }} failed on {{ inventory_hostname }}: {{ result.stderr | default(result.msg | default('')) }}.
      {% endfor -%}
      Expected an answer to {{ __directory_ways | map(attribute='name') | join(' and to ') }}. `patronictl list` shows whether there is
      a leader; the socket must take root for mail_reader and TLS connections must be let in (role postgresql, pg_hba and pg_ident).
