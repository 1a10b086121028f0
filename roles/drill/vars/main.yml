# Runs a playbook as a process of its own.
__drill_run_playbook: "{{ role_path }}/../../playbooks/tasks/run-playbook.yml"
__drill_faults: "{{ query('ansible.builtin.fileglob', role_path ~ '/vars/faults/*.yml') | map('basename') | map('splitext') | map('first') | sort }}"
__drill_sequence: "{{ [drill_fault] + (drill_more_faults | regex_findall('[^, ]+') if drill_more_faults is string else drill_more_faults) }}"
__drill_own_runs: "{{ __drill_done | default([]) | selectattr('fault', 'equalto', __drill_fault) }}"
# For a budget of 1 s. One probe a second cannot show whether it was kept, so each of the two addresses gets one every 0.7 s. A login costs as much as a
# message, so there are fewer messages.
__drill_for_a_second: {rate: 1, probe_interval: {submission: 0.35, imap: 0.35}}
# When a mail server is lost, submission has 1 s. A probe that is on that node is lost, and the next one may wait for the
# connect timeout. That fits into the budget only if each of three addresses gets a probe every 0.5 s.
__drill_for_submission: {rate: 1, probe_interval: {submission: 0.17}}
__drill_means: >-
  {{ 'power' if __drill_break in ['kill', 'off', 'pause'] else 'switchover' if __drill_break == 'switchover'
     else 'member' if __drill_where == 'firewall' else 'node' }}
__drill_candidates: >-
  {{ {'firewall': drill_firewalls, 'loadbalancer': drill_loadbalancers, 'mailserver': drill_mailservers, 'database': drill_databases}[__drill_where] }}
# Values of -e NAME=VALUE are strings, hence the conversions.
__drill_seconds: "{{ drill_hold | int if drill_hold | int > 0 else ([__drill_failover] + __drill_alert_holds) | max }}"
__drill_failover: "{{ [drill_failures | mail.ha.drill_hold(__drill_fault), __drill_least] | max }}"
# A fault is extended by at most 30 s for its alerts. Slower ones need a drill_hold.
__drill_alert_holds: >-
  {{ __drill_alerts.values() | select | select('le', __drill_failover + 30) | list if drill_monitors else [] }}
__drill_monitoring:
  hold: "{{ __drill_seconds }}"
  alerts: "{{ __drill_alerts }}"
  may_page: "{{ __drill_may_page | combine({'RedundancyExhausted': drill_alert_thresholds.redundancy_seconds}) }}"
  firewall: "{{ __drill_where == 'firewall' }}"
  impairs_host: "{{ __drill_means == 'power' or __drill_break in ['isolate', 'lossy'] }}"
  isolates: "{{ __drill_break == 'isolate' }}"
__drill_heal: "{{ drill_heal | int if drill_heal | int > 0 else 60 if __drill_break in ['kill', 'off'] else 45 }}"
# Seconds after which the fault repairs itself.
__drill_bound: "{{ __drill_seconds | int + drill_margin | int }}"
# Longest duration of the whole drill in seconds, with all checks for full strength.
__drill_longest: >-
  {{ drill_runs | int * (drill_deadline | int + drill_settle | int + __drill_bound | int + __drill_heal | int) + 2 * drill_deadline | int }}
# The database node that measures changes of the directory: the first that is not hit, or else the first of all.
__drill_writer: "{{ (__drill_database_names | reject('in', __drill_targets | map(attribute='name')) | list + __drill_database_names) | first }}"
__drill_database_names: "{{ drill_databases | map(attribute='name') | list }}"
__drill_evidence: "{{ drill_evidence_dir }}/{{ __drill_name }}"
__drill_ledger_results: "{{ mail_state_dir | default(drill_evidence_dir) }}/ledger/{{ __drill_name }}/"
__drill_ledger_words:
  ledger_name: "{{ __drill_name }}"
  ledger_from: "{{ drill_prober }}"
  ledger_overrides: "{{ __drill_ledger_settings }}"
__drill_ledger_settings: "{{ __drill_ledger | combine(drill_ledger, recursive=true) }}"
__drill_ledger_state: "{{ __drill_services.ansible_facts.services['ha-mail-ledger.service'].state | default('missing') }}"
__drill_verdict_words: >-
  {{ __drill_judged.table + [''] + __drill_judged.steps | map(attribute='text') | list
     + __drill_judged.monitoring | default([]) | selectattr('ok') | map(attribute='text') | list
     + __drill_judged.sentences }}
