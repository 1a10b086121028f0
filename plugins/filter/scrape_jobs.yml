DOCUMENTATION:
  name: scrape_jobs
  short_description: List the nodes that serve each kind of native metrics
  version_added: 1.1.0
  author: ha-mail
  description:
    - A job without nodes is left out.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: groups
  options:
    _input:
      description: What each role registers.
      type: dict
      required: true
    groups:
      description: The groups of the inventory.
      type: dict
      required: true

EXAMPLES: |
  jobs: "{{ __registers | mail.ha.scrape_jobs(groups) }}"

RETURN:
  _value:
    description: Sorted host names by job.
    type: dict
