- name: Check that each node has its public certificates
  hosts: loadbalancers:mailservers
  gather_facts: false
  vars:
    __verify_acme_files: >-
      {{ (['service.crt'] if acme_service_names else [])
         + acme_web_domains | map('regex_replace', '^(.+)$', 'web/\1.pem') | list }}
  tasks:
    - name: Run the renewal in its unit
      ansible.builtin.systemd_service:
        name: ha-mail-acme.service
        state: started

    - name: Expect that no order is outstanding
      ansible.builtin.command: /usr/local/lib/ha-mail/acme renew --retry
      changed_when: false

    - name: Expect chains that the system trusts
      ansible.builtin.command:
        cmd: openssl verify -untrusted {{ item }} {{ item }}
        chdir: /etc/ha-mail/tls
      loop: "{{ __verify_acme_files }}"
      changed_when: false

    - name: Expect the key of the TLSA record
      community.crypto.x509_certificate_info:
        path: /etc/ha-mail/tls/service.crt
      register: __verify_acme_service
      failed_when: __verify_acme_service.public_key_fingerprints.sha256 | replace(':', '') != __tlsa_digests | first
      when: __is_mailserver

    - name: Expect that an unknown certificate is refused
      ansible.builtin.command: /usr/local/lib/ha-mail/acme renew unknown.test
      register: __verify_acme_refusal
      changed_when: false
      failed_when: "'found unknown.test, expected one of' not in __verify_acme_refusal.stderr"
