- name: Check the web instance
  hosts: loadbalancers
  gather_facts: false
  tasks:
    - name: Skip a site without ACME
      ansible.builtin.meta: end_host
      when: not __acme

    - name: Expect the answer to a challenge at every VIP
      ansible.builtin.uri:
        url: http://{{ item.address }}/.well-known/acme-challenge/token
        return_content: true
        use_proxy: false
      loop: "{{ mail_service_vips }}"
      register: __verify_haproxy_challenge
      failed_when: __verify_haproxy_challenge.content != 'token.' ~ __acme_thumbprint

    - name: Expect the policy at every VIP, under a trusted certificate
      ansible.builtin.command:
        cmd: openssl s_client -quiet -connect {{ item.address }}:443 -servername {{ __verify_haproxy_name }}
          -verify_hostname {{ __verify_haproxy_name }} -verify_return_error -crlf
        stdin: "GET /.well-known/mta-sts.txt HTTP/1.1\nHost: {{ __verify_haproxy_name }}\n"
      vars:
        __verify_haproxy_name: mta-sts.{{ __mail_domain_names[0] }}
      loop: "{{ mail_service_vips }}"
      register: __verify_haproxy_policy
      changed_when: false
      failed_when: __verify_haproxy_policy.stdout_lines[-4:] != __mta_sts_policy

    - name: Expect the certificate hook to replace the web worker and to leave the mail worker
      ansible.builtin.shell: |
        set -eu
        worker() { pgrep --newest --parent "$(systemctl show --property MainPID --value "$1")"; }
        mail=$(worker haproxy)
        web=$(worker ha-mail-web)
        /etc/ha-mail/tls/reload.d/haproxy
        test "$(worker haproxy)" = "$mail"
        test "$(worker ha-mail-web)" != "$web"
      changed_when: true

- name: Check that a mail server without a working rspamd leaves SMTP and submission
  hosts: "{{ groups['mailservers'][0] }}"
  gather_facts: false
  tasks:
    - name: Stop rspamd, then freeze it
      ansible.builtin.include_tasks: tasks/rspamd_fault.yml
      loop:
        - {inject: systemctl stop rspamd, repair: systemctl start rspamd}
        - {inject: systemctl kill --signal=STOP rspamd, repair: systemctl kill --signal=CONT rspamd}
      loop_control:
        loop_var: __verify_haproxy_fault
      when: __internet
