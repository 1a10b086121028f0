- name: Only mailservers bring and read copies
  hosts: mailservers[0]
  gather_facts: false
  tasks:
    - name: Try it from a loadbalancer
      ansible.builtin.command:
        argv: [timeout, "2", bash, -c, "exec 3<>/dev/tcp/{{ mail_address }}/{{ mail_ports.queue_journal }}"]
      register: __verify_reached
      changed_when: false
      failed_when: __verify_reached.rc == 0
      delegate_to: "{{ groups['loadbalancers'] | first }}"

    - name: Try it from a mailserver, without a certificate, and for the queue of another one
      ansible.builtin.command:
        argv: [/usr/bin/python3, -c, "{{ __verify_program }}", "{{ __mailservers[0].fqdn }}", "{{ mail_ports.queue_journal }}",
               "{{ groups['mailservers'][2] }}"]
      register: __verify_answer
      changed_when: false
      failed_when: __verify_answer.stdout_lines != ['refused', '403']
      delegate_to: "{{ groups['mailservers'][1] }}"
      vars:
        __verify_program: |
          import http.client, ssl, sys
          for shown in (False, True):
              context = ssl.create_default_context(cafile="/etc/ha-mail/tls/ca.crt")
              if shown:
                  context.load_cert_chain("/etc/ha-mail/tls/node.crt", "/etc/ha-mail/tls/node.key")
              link = http.client.HTTPSConnection(sys.argv[1], int(sys.argv[2]), timeout=5, context=context)
              try:
                  link.request("PUT", f"/copies/{sys.argv[3]}.0123456789abcdef/4dABCDEFGH", b"x")
                  print(link.getresponse().status)
              except (OSError, http.client.HTTPException):
                  print("refused")

- name: A message has a copy elsewhere for as long as it is in the queue
  hosts: mailservers[0]
  gather_facts: false
  vars:
    __verify_recipient: nobody@nowhere.invalid
  tasks:
    - name: Have a message wait
      ansible.builtin.shell: |
        set -o pipefail
        postconf defer_transports=smtp && postfix reload
        printf 'Subject: for a test\n\ntext\n' | sendmail -i -f anna@alpha.test {{ __verify_recipient }}
      args:
        executable: /bin/bash
      changed_when: true

    - name: Look for its copy
      ansible.builtin.shell: |
        set -o pipefail
        /usr/local/lib/ha-mail/queue-journal status | grep -E 'has copies of [1-9]'
      args:
        executable: /bin/bash
      register: __verify_copied
      changed_when: false
      until: __verify_copied.rc == 0
      retries: 20
      delay: 1

    - name: Take it out of the queue
      ansible.builtin.shell: |
        set -o pipefail
        postqueue -j | sed -n '/{{ __verify_recipient }}/s/.*"queue_id": "\([^"]*\)".*/\1/p' | postsuper -d -
        postconf -X defer_transports && systemctl reload postfix
      args:
        executable: /bin/bash
      changed_when: true

    - name: Look whether the copy goes too
      ansible.builtin.shell: |
        set -o pipefail
        ! /usr/local/lib/ha-mail/queue-journal status | grep -E 'has copies of [1-9]'
      args:
        executable: /bin/bash
      register: __verify_copied
      changed_when: false
      until: __verify_copied.rc == 0
      retries: 20
      delay: 1
