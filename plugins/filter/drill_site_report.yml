DOCUMENTATION:
  name: drill_site_report
  short_description: Judge a drill of two sites, and write its report
  version_added: 1.2.0
  author: ha-mail
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  description:
    - Compares what the ledger measured with the objectives. A failed step or a missing measurement fails the drill.
  positional: drill, ledger
  options:
    _input:
      description: >-
        The steps, each with C(time) and C(end) in seconds since the epoch, C(text) and C(kind), and optionally
        C(error), C(nodes) (the status of each), C(releases) and C(count) (of the ledger). One has the kind C(fault).
      type: list
      elements: dict
      required: true
    drill:
      description: >-
        C(name), C(fault), C(service), C(operator), C(witnessed), the complete C(objectives), the sites C(active) and
        C(standby) with C(name) and C(addresses), and C(ttl), C(hold) and C(allowance) in seconds.
      type: dict
      required: true
    ledger:
      description: The ledger's report.json; empty if there is none.
      type: dict
      required: true

EXAMPLES: |
  report: "{{ steps | mail.ha.drill_site_report(drill, ledger) }}"

RETURN:
  _value:
    description: >-
      C(passed), the sentences C(problems), C(lines) for the screen, C(metrics) for Prometheus, and in C(files) the
      content of report.html and report.json.
    type: dict
