- name: Webmail answers at the service's name, with its certificate
  hosts: outside
  gather_facts: false
  tasks:
    - name: Get the login form
      ansible.builtin.uri:
        url: https://{{ mail_service_name }}:8444/
        return_content: true
        use_proxy: false
      register: __verify_page
      until: "'rcmloginuser' in __verify_page.content | default('')"
      retries: 10
      delay: 2

- name: PHP can read neither the service's key nor password hashes
  hosts: mailservers
  gather_facts: false
  tasks:
    - name: Try both
      ansible.builtin.command:
        argv: "{{ ['runuser', '--user=ha-mail-webmail', '--'] + item }}"
      environment: {PGSERVICEFILE: /etc/ha-mail/webmail/pg_service.conf}
      loop:
        - [cat, /etc/ha-mail/tls/service.key]
        - [psql, service=any, --command=SELECT password FROM mail.logins]
        - [psql, service=any, "--command=SELECT * FROM mail.login('anna@alpha.test', 'imap')"]
      register: __verify_denied
      changed_when: false
      failed_when: "'permission denied' not in __verify_denied.stderr | lower"
