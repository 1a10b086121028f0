DOCUMENTATION:
  name: awx_jobs
  short_description: Tell AWX what a site runs
  version_added: 0.13.0
  author: ha-mail
  description:
    - Makes a job template for each playbook that is described, with a survey that asks for what it takes, and adds workflows and schedules.
    - A workflow or schedule that runs a playbook which is not described is left out.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: wanted, common
  options:
    _input:
      description: The playbooks with their C(short_description) and C(options), as in the argument specs of a role.
      type: dict
      required: true
    wanted:
      description: C(templates), C(workflows) and C(schedules), as in C(awx/jobs.yml).
      type: dict
      required: true
    common:
      description: Arguments of every job template. C(organization) is needed.
      type: dict
      required: true
    changes:
      description: What a site adds to O(wanted) or changes in it. Schedules are matched by their job and name.
      type: dict
      version_added: 1.0.0
    directory:
      description: Where the playbooks are in the project.
      type: str
      default: playbooks
      version_added: 1.0.0

EXAMPLES: |
  jobs: "{{ argument_specs | mail.ha.awx_jobs(awx_jobs, {'organization': 'mysite', 'project': 'mysite', 'inventory': 'mysite'}) }}"

RETURN:
  _value:
    description:
      - Lists of arguments for the modules of C(awx.awx), to be called in this order.
      - C(templates), C(workflows), C(nodes) and C(links) of workflows, both for C(awx.awx.workflow_job_template_node), and C(schedules).
    type: dict
