- name: The table answers Postfix, and gives DANE precedence
  hosts: mailservers
  gather_facts: false
  tasks:
    - name: Look up destinations
      ansible.builtin.command:
        argv: [postmap, -q, "{{ item.key }}", "socketmap:unix:/run/ha-mail-tls-policy:policy"]
      loop:
        - {key: STS.test., answer: 'secure match=mx.sts.test .* mx_host_pattern=mx.sts.test$'}
        - {key: sts-dane-wrong.test, answer: dane-only$}
        - {key: dane.test, answer: $}
        - {key: '[127.0.0.1]:10110', answer: $}
      register: __verify_mta_sts
      changed_when: false
      failed_when: __verify_mta_sts.stdout is not match(item.answer) or 'query error' in __verify_mta_sts.stderr
