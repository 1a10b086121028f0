- name: Unbound validates, and refuses settings with which it could not
  hosts: mailservers[0]
  gather_facts: false
  tasks:
    - name: Try a trust anchor that does not match the root
      block:
        - name: Apply it
          ansible.builtin.include_role:
            name: unbound
            tasks_from: configure
          vars:
            unbound_trust_anchor: ". IN DS 1 13 2 {{ '0' * 64 }}"

        - name: Fail because it was accepted
          ansible.builtin.fail:
            msg: A wrong trust anchor was accepted. Run the role again to repair the node.
      rescue:
        - name: Check the refusal
          ansible.builtin.fail:
            msg: "{{ ansible_failed_result }}"
          when: "'no validated answer for the root zone' not in ansible_failed_result.msg | default('')"

    - name: Look up a signed, an unsigned and a bogus domain
      ansible.builtin.command:
        argv:
          - python3
          - -c
          - |
            import dns.flags, dns.message, dns.query
            for name in ("dane.test", "insecure.test", "bogus.test"):
                response = dns.query.tcp(dns.message.make_query(name, "MX", want_dnssec=True), "127.0.0.1", 20)
                print(response.rcode().name, bool(response.flags & dns.flags.AD))
      register: __verify_unbound
      changed_when: false
      failed_when: __verify_unbound.stdout_lines != ['NOERROR True', 'NOERROR False', 'SERVFAIL False']

    - name: Add a second name server
      ansible.builtin.lineinfile:
        path: /etc/resolv.conf
        line: nameserver {{ mail_nameservers | first }}

    - name: Wait until the watchdog has removed it
      ansible.builtin.command: grep ^nameserver /etc/resolv.conf
      register: __verify_unbound
      changed_when: false
      until: __verify_unbound.stdout == 'nameserver 127.0.0.1'
      retries: 5
      delay: 1
