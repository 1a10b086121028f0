- name: Bridge a failed order with the certificate of another mail server
  when: __acme_order.stdout is search('(?m)^outstanding service:')
  block:
    - name: Read the service certificates of the other mail servers
      ansible.builtin.slurp:
        src: /etc/ha-mail/tls/service.crt
      delegate_to: "{{ item }}"
      loop: "{{ acme_mail_servers | reject('equalto', inventory_hostname) | list }}"
      register: __acme_peers
      ignore_unreachable: true
      failed_when: false # a node that is not built yet has none

    - name: Serve a public one of them, unless this node has one
      ansible.builtin.command:
        cmd: /usr/local/lib/ha-mail/acme adopt
        stdin: >-
          {{ __acme_peers.results | default([]) | selectattr('content', 'defined') | map(attribute='content')
             | map('b64decode') | list | to_json }}
      register: __acme_adopted
      changed_when: __acme_adopted.stdout is search('(?m)^installed ')

- name: Show the orders that are outstanding
  mail.ha.show:
    text: |-
      {{ inventory_hostname }} did not get all its public certificates. It serves what it has, and retries automatically.
      {{ __acme_order.stdout }}
