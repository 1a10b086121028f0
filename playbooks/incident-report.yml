# Drafts a postmortem in mail_state_dir/incidents/: one timeline of alerts, failovers, remedies and logs, and the
# measured effect on users. Changes nothing on the nodes.
#   ansible-playbook -i inventories/mysite playbooks/incident-report.yml -e "since='2 hours ago'"
#   -e since=2026-01-31T08:00    also -90m, yesterday, 08:00 or @SECONDS; in UTC unless it has an offset
#   -e until=2026-01-31T09:30    by default now
# Nodes that are down do not make it fail: the draft and the output say what is missing.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml
  vars:
    __limit_hosts: >-
      {{ ['localhost'] + query('ansible.builtin.inventory_hostnames',
                               'loadbalancers:mailservers:databases:monitors:backups:firewalls') }}

- name: Check the period
  hosts: localhost
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Read the times
      mail.ha.given_text:
        names: [since, until]
      register: __incident_given

    - name: Resolve the times once for all nodes
      ansible.builtin.set_fact:
        __incident_period: "{{ __incident_given.text | mail.ha.incident_period }}"

    - name: Refuse an invalid period
      ansible.builtin.assert:
        that: __incident_period.error is not defined
        fail_msg: "{{ __incident_period.error | default('') }}"
        quiet: true

- name: Collect the evidence of the nodes
  # Includes localhost, so that the run goes on even if sudo fails on every node.
  hosts: localhost:loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Read logs, remedies, alerts and availability
      mail.ha.incident_evidence_info:
        since: "{{ hostvars['localhost'].__incident_period.since }}"
        # ansible-lint mistakes this option for the task keyword.
        until: "{{ hostvars['localhost'].__incident_period.until }}" # noqa: jinja[spacing]
        remedies_file: "{{ '/var/lib/ha-mail-health/remedies.jsonl' if __monitored else omit }}"
        prober: "{{ '/usr/local/lib/ha-mail/prober' if __is_monitor else omit }}"
        prometheus_url: "{{ 'https://' ~ mail_address ~ ':' ~ mail_ports.prometheus if __is_monitor else omit }}"
      register: __incident_evidence
      when: inventory_hostname != 'localhost'
      timeout: 390 # longer than its six queries; a hung disk must not block the report
      ignore_unreachable: true
      failed_when: false

- name: Collect the logs of Linux firewalls
  hosts: localhost:firewalls
  connection: ansible.builtin.ssh
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Read failovers and warnings
      ansible.builtin.raw: >-
        sudo -n SYSTEMD_COLORS=0 timeout --foreground 60 journalctl --output=short-unix --no-pager --quiet --lines=2000
        --since=@{{ hostvars['localhost'].__incident_period.since }}
        --until=@{{ hostvars['localhost'].__incident_period.until }}
        SYSLOG_IDENTIFIER=ha-mail-firewall + PRIORITY=0 PRIORITY=1 PRIORITY=2 PRIORITY=3 PRIORITY=4
      when: inventory_hostname != 'localhost' and mail_firewall_platform == 'linux'
      register: __incident_evidence
      check_mode: false
      changed_when: false
      ignore_unreachable: true
      failed_when: false

- name: Write the draft
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    __incident_hosts: >-
      {{ query('ansible.builtin.inventory_hostnames', 'loadbalancers:mailservers:databases:monitors:backups:firewalls') }}
  tasks:
    - name: Merge the evidence
      ansible.builtin.set_fact:
        __incident_report: >-
          {{ dict(__incident_hosts | zip(__incident_hosts | map('extract', hostvars, '__incident_evidence') | map('default', {})))
             | mail.ha.incident_report(__incident_period, __monitored, mail_contacts | default([], true)) }}
        # Named after this run, so that an edited draft is not overwritten. Only nodes have an inventory_dir.
        __incident_file: >-
          {{ hostvars[__incident_hosts[0]].mail_state_dir }}/incidents/{{ now(true, '%Y%m%dT%H%M%SZ') }}.md

    - name: Create the directory for drafts
      ansible.builtin.file:
        path: "{{ __incident_file | dirname }}"
        state: directory
        mode: '0700'

    - name: Save the draft
      ansible.builtin.copy:
        content: "{{ __incident_report.markdown }}"
        dest: "{{ __incident_file }}"
        mode: '0600'

    - name: Show the summary
      mail.ha.show:
        text: >-
          {{ __incident_report.summary
             + ['Check mode: no draft was saved.' if ansible_check_mode else 'Draft: ' ~ __incident_file] }}
