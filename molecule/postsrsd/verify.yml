- name: Check that every node restores the addresses of every other
  hosts: mailservers
  gather_facts: false
  tasks:
    - name: Rewrite an address
      ansible.builtin.command: postmap -q al@foreign.test tcp:127.0.0.1:{{ mail_ports.srs_forward }}
      register: __verify_srs_address
      changed_when: false
      failed_when: __verify_srs_address.stdout is not match('SRS0=.{8}=..=foreign.test=al@' ~ postsrsd_domain)

    - name: Expect that the addresses of all nodes are restored, and an altered one is not
      ansible.builtin.command:
        cmd: postmap -q - tcp:127.0.0.1:{{ mail_ports.srs_reverse }}
        stdin: "{{ (__verify_srs_all | list + [__verify_srs_all[0] | replace('=al@', '=bo@')]) | join('\n') }}"
      vars:
        __verify_srs_all: "{{ ansible_play_hosts | map('extract', hostvars, ['__verify_srs_address', 'stdout']) }}"
      register: __verify_srs_restored
      changed_when: false
      failed_when: >-
        __verify_srs_restored.stdout_lines | map('split') | map('last') | list
        != ['al@foreign.test'] * ansible_play_hosts | length

    - name: Expect that Postfix's user can connect, and another user cannot
      ansible.builtin.command: runuser -u {{ item.0 }} -- bash -c 'true </dev/tcp/127.0.0.1/{{ mail_ports[item.1] }}'
      loop: "{{ ['postfix', 'nobody'] | product(['srs_smtp', 'srs_forward']) | list }}"
      register: __verify_srs_connection
      changed_when: false
      failed_when: (__verify_srs_connection.rc == 0) != (item.0 == 'postfix')

- name: Check that a frozen postsrsd is reported and replaced
  hosts: mailservers[0]
  gather_facts: false
  tasks:
    - name: Freeze it, and expect the health check to fail
      ansible.builtin.shell: >- # noqa: command-instead-of-module
        systemctl kill --kill-whom=main --signal=STOP postsrsd && ha-mail-postsrsd check
      register: __verify_srs_frozen
      changed_when: true
      failed_when: "'so forwards wait' not in __verify_srs_frozen.stdout"

    - name: Wait for the watchdog
      ansible.builtin.include_role:
        name: postsrsd
        tasks_from: health
