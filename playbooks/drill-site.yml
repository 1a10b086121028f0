# A disaster drill for two sites, with either site's inventory: breaks the active site while the ledger sends mail
# through both, restores the pair, and compares the outage and the loss with the objectives. See docs/site-drill.md.
#   -e drill_fault=site-powered-off    or line-cut; by default planned-switch
#   -e drill_return=false              stay at the other site
#   -e '{"drill_line_commands": {"cut": "...", "restore": "..."}}'    for line-cut: shell commands on the control node
#   -e drill_hold=120                  for line-cut: its seconds; by default 15 more than a takeover would take
#   -e drill_allowance=5               for line-cut: seconds on top of every budget
#   -e drill_deadline=600              time limit in seconds of each wait for a site
#   -e ledger_from=HOST                the host that sends the test mails; by default `outside`
# The report is in mail_state_dir/drills/<time>-<fault>/. The drill checks the cluster locks, and holds none.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml

- name: Drill the two sites
  hosts: localhost
  strategy: ansible.builtin.linear
  gather_facts: false
  vars:
    __drill_faults: [planned-switch, site-powered-off, line-cut]
    __drill_fault: "{{ drill_fault | default(__drill_faults[0]) }}"
    __drill_line: "{{ drill_line_commands | default({}) }}"
    __drill_hold: "{{ drill_hold | default(0) | int or __objectives.timers.site_takeover_seconds + 15 }}"
    __drill_deadline: "{{ drill_deadline | default(300) | int }}"
    __drill_dir: "{{ drill_evidence_dir }}/{{ __drill_name }}"
    __drill_sites: "{{ dict(mail_sites | map(attribute='name') | zip(mail_sites)) }}"
    __drill_away: "{{ __drill_sites | reject('eq', __drill_home) | first }}"
    __drill_errors: "{{ __drill_done | selectattr('error', 'defined') | map(attribute='error') }}"
    __drill_ready: "{{ {'standby': true} | combine({'quorum': true} if __witnessed else {}) }}"
    __drill_active: "{{ __drill_ready | combine({'mode': 'active'}) }}"
    __drill_passive: "{{ __drill_ready | combine({'mode': 'passive'}) }}"
    # After a power loss, mail to other systems may arrive twice, which the ledger would count as a failure.
    __drill_outbound: {site-powered-off: {foreign_domain: null, foreign_maildir: null}}
    __drill_ledger:
      ledger_name: "{{ __drill_name }}"
      ledger_from: "{{ drill_prober }}"
      ledger_overrides: "{{ ledger_overrides | default({}) | combine(__drill_outbound[__drill_fault] | default({})) }}"

    # tasks/drill-site-step.yml describes the keys of a step.
    __drill_before:
      - {text: Check the health, at: "{{ __drill_home }}", playbook: check-health.yml, tries: 2}
      - {text: Check the health, at: "{{ __drill_away }}", playbook: check-health.yml, tries: 2}
      - {text: Start the ledger, kind: ledger, playbook: ledger-start.yml, vars: "{{ __drill_ledger }}"}
      - {text: Verify that clients are served, at: "{{ __drill_home }}", verify: 30}
      - {text: Read the replication lag, kind: lag, at: "{{ __drill_home }}", do: await, expect: "{{ __drill_active }}"}
    __drill_break:
      planned-switch:
        - {text: Switch to the other site, kind: fault, at: "{{ __drill_away }}", playbook: switch-site.yml,
           vars: {to: "{{ __drill_away }}"}}
        - &count
          {text: Verify that clients are served and count the mail, at: "{{ __drill_away }}",
           verify: "{{ __drill_deadline }}", count: true}
      site-powered-off:
        - {text: Power off all hosts, kind: fault, at: "{{ __drill_home }}", do: power-off}
        - {text: Confirm the loss and switch, at: "{{ __drill_away }}", playbook: switch-site.yml,
           vars: {to: "{{ __drill_away }}", confirm: "{{ __drill_home }}"}, skip: "{{ __witnessed }}"}
        - {text: Wait for the takeover, at: "{{ __drill_away }}", do: await, expect: {mode: active}}
        - *count
        - {text: Power on all hosts, kind: heal, at: "{{ __drill_home }}", do: power-on, after: fault}
        - {text: Verify that the old site stays closed, at: "{{ __drill_home }}", do: stay-closed}
        - {text: Rejoin the old site, at: "{{ __drill_away }}", playbook: rejoin-site.yml,
           vars: {site: "{{ __drill_home }}"}}
        - {text: Check the health, at: "{{ __drill_home }}", playbook: check-health.yml,
           tries: "{{ 1 + __drill_deadline // 30 }}"}
      line-cut:
        - {text: Cut the line, kind: fault, shell: "{{ __drill_line.cut | default('') }}"}
        - {text: Leave the line cut, seconds: "{{ __drill_hold }}"}
        - {text: Restore the line, kind: heal, shell: "{{ __drill_line.restore | default('') }}", after: fault}
    __drill_back:
      - {text: Wait for the standby, at: "{{ __drill_home }}", do: await, expect: "{{ __drill_passive }}"}
      - {text: Switch back, at: "{{ __drill_home }}", playbook: switch-site.yml, vars: {to: "{{ __drill_home }}"}}
    __drill_returns: "{{ __drill_fault != 'line-cut' and drill_return | default(true) | bool }}"
    __drill_final: >-
      {{ [__drill_home, __drill_away] if __drill_returns or __drill_fault == 'line-cut'
         else [__drill_away, __drill_home] }}
    __drill_after:
      - {text: Wait for the standby, at: "{{ __drill_final[1] }}", do: await, expect: "{{ __drill_passive }}"}
      - {text: Verify that clients are served, at: "{{ __drill_final[0] }}", verify: "{{ __drill_deadline }}"}
      - {text: Stop the ledger, playbook: ledger-stop.yml, vars: "{{ __drill_ledger }}", after: ledger}
      - text: Compare the ledger with the mailboxes
        playbook: ledger-report.yml
        vars: >-
          {{ __drill_ledger | combine({'ledger_events': __drill_dir ~ '/steps.jsonl', 'ledger_judge': false,
                                       '__ledger_results': __drill_dir ~ '/ledger/'}) }}
        after: ledger

    # A killed drill leaves its ledger running, under its own name.
    __drill_running: "{{ __drill_unit.stdout | default('') | regex_findall('--dir \\S*/(\\S+)') }}"
    __drill_restore: >-
      {{ __drill_sites.values() | list | mail.ha.drill_site_restore(
           __site.name, ansible_inventory_sources, __drill_line.restore | default(''),
           __drill_running | first | default(__drill_name), drill_prober) }}
  tasks:
    - name: Check that this drill is possible
      ansible.builtin.assert:
        that: item.ok
        fail_msg: "{{ item.otherwise }}"
        quiet: true
      loop:
        - ok: "{{ drill_allowed | bool }}"
          otherwise: >-
            This site does not allow drills; set mail_drills_allowed to true in both inventories if the sites may be
            broken on purpose.
        - ok: "{{ not ansible_check_mode }}"
          otherwise: Found --check, expected none, because a drill measures real faults; leave it out.
        - ok: "{{ __two_sites }}"
          otherwise: Found no mail_sites, expected two sites; for a single site use mail.ha.drill.
        - ok: "{{ __far_site.inventory | default('', true) | length > 0 }}"
          otherwise: >-
            mail_sites: found no inventory for {{ __far_site.name | default('') }}, expected its path; add it.
        - ok: "{{ __drill_fault in __drill_faults }}"
          otherwise: >-
            drill_fault: found '{{ __drill_fault }}', expected one of {{ __drill_faults | join(', ') }}; name one.
        - ok: >-
            {{ __drill_fault != 'line-cut'
               or (__drill_line.cut | default('') is truthy and __drill_line.restore | default('') is truthy) }}
          otherwise: line-cut needs drill_line_commands with a command for each of the keys cut and restore; set both.
        - ok: "{{ drill_prober in groups['all'] }}"
          otherwise: >-
            The inventory has no host {{ drill_prober }} to watch from outside; name one with -e ledger_from=HOST.
      loop_control:
        label: precondition
        break_when: not item.ok

    - name: Name this drill
      ansible.builtin.set_fact:
        __drill_name: "{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}-{{ __drill_fault }}"
        __drill_done: []

    - name: Create the directory for the evidence
      ansible.builtin.file:
        path: "{{ __drill_dir }}"
        state: directory
        mode: '0755'

    - name: Look for the ledger of an earlier drill # noqa: command-instead-of-module
      ansible.builtin.command: systemctl show ha-mail-ledger --property=ExecStart --value
      delegate_to: "{{ drill_prober }}"
      register: __drill_unit
      changed_when: false

    - name: Inspect both sites
      ansible.builtin.include_tasks: tasks/drill-site-step.yml
      loop:
        - {text: Inspect the site, at: "{{ __site.name }}", do: inspect, expect: "{{ __drill_ready }}"}
        - {text: Inspect the site, at: "{{ __far_site.name }}", do: inspect, expect: "{{ __drill_ready }}"}
      loop_control: &steps
        loop_var: __drill_step
        label: "{{ __drill_step.text }}"

    - name: Drill if both inspections have passed
      # Every step inherits this condition, also those that repair after a later failure.
      when: __drill_done[:2] | selectattr('error', 'defined') | length == 0
      block:
        - name: Note which site is active
          ansible.builtin.set_fact:
            __drill_home: "{{ (__drill_done[0].nodes.values() | first).active }}"

        - name: Say how to restore the pair, in case this run is killed
          mail.ha.show:
            text: "{{ __drill_restore }}"

        - name: Break and restore the pair under the ledger
          ansible.builtin.include_tasks: tasks/drill-site-step.yml
          loop: >-
            {{ __drill_before + __drill_break[__drill_fault] + (__drill_back if __drill_returns else [])
               + __drill_after }}
          loop_control: *steps
          when: not __drill_step.skip | default(false)

    - name: Refuse if the drill could not begin
      ansible.builtin.fail:
        msg: "{{ (['This drill broke nothing.'] + __drill_errors + __drill_restore) | join('\n') }}"
      when: "'fault' not in __drill_done | map(attribute='kind')"

    - name: Compare the measurements with the objectives
      ansible.builtin.set_fact:
        __drill_report: "{{ __drill_done | mail.ha.drill_site_report(__drill_facts, __drill_measured) }}"
      vars:
        __drill_file: "{{ __drill_dir }}/ledger/report.json"
        __drill_measured: >-
          {{ lookup('ansible.builtin.file', __drill_file) | from_json if __drill_file is file else {} }}
        __drill_facts:
          name: "{{ __drill_name }}"
          fault: "{{ __drill_fault }}"
          service: "{{ mail_service_name }}"
          operator: >-
            {{ (awx_user_name | default('a schedule', true)) ~ ', AWX job ' ~ awx_job_id if awx_job_id is defined
               else lookup('ansible.builtin.pipe', 'echo "${SUDO_USER:-$(id -un)} on $(uname -n)"') }}
          active: {name: "{{ __drill_home }}", addresses: "{{ __drill_sites[__drill_home].client_addresses }}"}
          standby: {name: "{{ __drill_away }}", addresses: "{{ __drill_sites[__drill_away].client_addresses }}"}
          witnessed: "{{ __witnessed }}"
          objectives: "{{ __objectives.objectives }}"
          # Through a resolver the ledger sees the change only when the TTL has passed.
          ttl: "{{ mail_site_dns.ttl | default(60, true) | int if mail_site_dns.server | default('') else 0 }}"
          hold: "{{ __drill_hold }}"
          allowance: "{{ drill_allowance | default(0) | float }}"

    - name: Save the report
      ansible.builtin.copy:
        content: "{{ __drill_report.files[item] }}"
        dest: "{{ __drill_dir }}/{{ item }}"
        mode: '0644'
      loop: [report.html, report.json]

    - name: Publish the result to the monitors of both sites
      ansible.builtin.include_tasks: tasks/drill-site-step.yml
      loop: "{{ __drill_sites | list }}"
      vars:
        __drill_step:
          {text: Publish the result, at: "{{ item }}", do: publish, after: fault,
           vars: {__drill_metrics: "{{ __drill_report.metrics }}"}}

    - name: Show the verdict
      mail.ha.show:
        text: >-
          {{ __drill_report.lines + ['The report: ' ~ __drill_dir ~ '/report.html']
             + __drill_errors | reject('in', __drill_report.problems) | map('regex_replace', '^', 'WARNING: ') }}

    - name: Give the result to the next job
      ansible.builtin.set_stats:
        data:
          drill_site_result:
            healthy: "{{ __drill_report.passed }}"
            fault: "{{ __drill_fault }}"
            first_problem: "{{ __drill_report.problems | first | default('') }}"

    - name: Fail if the verdict does
      ansible.builtin.fail:
        msg: "{{ (__drill_report.problems + (__drill_restore if __drill_errors else [])) | join('\n') }}"
      when: not __drill_report.passed
