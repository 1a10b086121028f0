- name: Verify
  hosts: mailservers[0]
  gather_facts: false
  tasks:
    - name: Check right, wrong and unanswered records at a name server of the test's own
      ansible.builtin.script:
        cmd: files/check_against_unbound.py
        executable: /usr/bin/python3
      changed_when: false

    - name: Run the scheduled check, and read its metrics # noqa: command-instead-of-module
      ansible.builtin.shell: |
        set -e
        systemctl is-enabled ha-mail-dns-check.timer
        rm -f /run/ha-mail-metrics/dns-check.prom
        systemctl start ha-mail-dns-check.service
        runuser -u nobody cat /run/ha-mail-metrics/dns-check.prom
      register: dns_check_metrics
      changed_when: false

    - name: Check that the lab's records are right
      ansible.builtin.assert:
        that:
          - "'ha_mail_dns_failed_lookups 0.0' in dns_check_metrics.stdout_lines"
          - dns_check_metrics.stdout | regex_findall('ha_mail_dns_differences{.*} (.*)') | unique == ['0.0']
        fail_msg: "{{ dns_check_metrics.stdout }}"
