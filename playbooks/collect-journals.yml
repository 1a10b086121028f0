# Fetches what the nodes logged about failures between two times: failed checks, moved addresses, servers marked
# down and up again, new leaders.
#   -e collect_since=SECONDS -e collect_until=SECONDS    since the epoch
#   -e collect_to=DIR                                    directory on the control node for the files journal-HOST
- name: Collect journals
  hosts: loadbalancers:mailservers:databases
  gather_facts: false
  tasks:
    - name: Read the journal
      ansible.builtin.command:
        argv: [journalctl, --output=short-unix, --no-pager, --quiet, "--since=@{{ collect_since }}", "--until=@{{ collect_until }}",
               --identifier=vrrp-notify, --identifier=haproxy, --identifier=patroni, --identifier=systemd,
               --identifier=Keepalived_vrrp, --identifier=vrrp-checker, --identifier=dovecot-health]
      register: __collect_journal
      changed_when: false
      ignore_unreachable: true

    # Without the line that HAProxy logs for every connection.
    - name: Save the journal on the control node
      ansible.builtin.copy:
        content: "{{ __collect_journal.stdout_lines | reject('search', ' haproxy\\[\\d+\\]: [0-9a-f.:]+ \\[') | join('\n') }}\n"
        dest: "{{ collect_to }}/journal-{{ inventory_hostname }}"
        mode: '0644'
      delegate_to: localhost
      when: __collect_journal.stdout_lines is defined

# On Linux firewalls this needs only ssh and sudo.
- name: Collect the journals of Linux firewalls
  hosts: firewalls
  connection: ansible.builtin.ssh
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Read the journal
      ansible.builtin.raw: >-
        sudo SYSTEMD_COLORS=0 journalctl --output=short-unix --no-pager --quiet --since=@{{ collect_since }} --until=@{{ collect_until }}
        --identifier=ha-mail-firewall --identifier=systemd
      register: __collect_journal
      changed_when: false
      ignore_unreachable: true
      when: mail_firewall_platform == 'linux'

    - name: Save the journal on the control node
      ansible.builtin.copy:
        content: "{{ __collect_journal.stdout_lines | join('\n') }}\n"
        dest: "{{ collect_to }}/journal-{{ inventory_hostname }}"
        mode: '0644'
      delegate_to: localhost
      when: __collect_journal.stdout_lines is defined
