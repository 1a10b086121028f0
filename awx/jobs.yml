# What AWX does for a site. Each playbook in playbooks/meta/argument_specs.yml has a job template of its name, whose survey asks for what stands there.
# Here is the rest, as arguments of the modules awx.awx.job_template, awx.awx.workflow_job_template_node and awx.awx.schedule. After a change run
# playbooks/awx.yml again. A site makes its own changes in the variable awx_site_jobs.
awx_jobs:
  templates:
    accounts: {ask_job_type_on_launch: true, ask_diff_mode_on_launch: true}
    add-node: {ask_job_type_on_launch: true}
    check-health: {timeout: 300}
    manage_account: {ask_job_type_on_launch: true}
    manage_queue: {ask_job_type_on_launch: true}
    purge_message: {ask_job_type_on_launch: true}
    promote-seat: {ask_job_type_on_launch: true}
    switch-site: {ask_job_type_on_launch: true}
    rejoin-site: {ask_job_type_on_launch: true}
    remove-site: {ask_job_type_on_launch: true}
    rebuild-node: {ask_job_type_on_launch: true}
    recover-quorum: {ask_job_type_on_launch: true}
    remove-node: {ask_job_type_on_launch: true}
    migrate-store: {ask_job_type_on_launch: true}
    roll-firewalls: {ask_job_type_on_launch: true, ask_diff_mode_on_launch: true}
    renew-certificates: {ask_job_type_on_launch: true}
    replay-journal: {ask_job_type_on_launch: true}
    restore: {ask_job_type_on_launch: true}
    site: {ask_job_type_on_launch: true, ask_diff_mode_on_launch: true, ask_limit_on_launch: true, ask_tags_on_launch: true, ask_skip_tags_on_launch: true}
    switchover-firewalls: {ask_job_type_on_launch: true}
    upgrade: {ask_job_type_on_launch: true}
    upgrade-firewalls: {ask_job_type_on_launch: true}

  workflows:
    upgrade with a canary:
      description: One node of each kind first; the others when somebody has looked at it and approves
      nodes:
        check: {unified_job_template: check-health, success_nodes: [canary]}
        canary: {unified_job_template: upgrade, extra_data: {stop_after: 1}, success_nodes: [approval]}
        approval:
          approval_node: {name: Upgrade the others, description: "Does the upgraded node of each kind work as it should?"}
          success_nodes: [rest]
        rest: {unified_job_template: upgrade}

  # Times are UTC. A schedule brings what the playbook requires in extra_data.
  schedules:
    - name: every quarter of an hour
      unified_job_template: check-health
      rrule: DTSTART:20260101T000000Z RRULE:FREQ=MINUTELY;INTERVAL=15
    - name: certificate renewal, daily
      unified_job_template: renew-certificates
      rrule: DTSTART:20260101T033500Z RRULE:FREQ=DAILY;INTERVAL=1
    - name: drift, daily
      unified_job_template: check-drift
      rrule: DTSTART:20260101T041000Z RRULE:FREQ=DAILY;INTERVAL=1
    - name: certificates, daily
      unified_job_template: check-certificates
      rrule: DTSTART:20260101T042000Z RRULE:FREQ=DAILY;INTERVAL=1
    - name: DNS records, daily
      unified_job_template: check-dns
      rrule: DTSTART:20260101T043000Z RRULE:FREQ=DAILY;INTERVAL=1
      enabled: "{{ mail_internet | default(false) | bool }}"
    # While people are at work who can look at it, and only where the site allows drills.
    - name: drill, monthly
      unified_job_template: drill
      rrule: DTSTART:20260101T093000Z RRULE:FREQ=MONTHLY;INTERVAL=1;BYDAY=TU;BYSETPOS=2
      extra_data: {drill_fault: mailserver-killed}
      enabled: "{{ mail_drills_allowed | default(false) | bool }}"
    # Off, because only one of the two sites may schedule it; see docs/site-drill.md.
    - name: site drill, quarterly
      unified_job_template: drill-site
      rrule: DTSTART:20260101T093000Z RRULE:FREQ=MONTHLY;INTERVAL=3;BYDAY=TU;BYSETPOS=3
      extra_data: {drill_fault: planned-switch}
      enabled: false
