# Creates what AWX lacks and changes what differs; for playbooks/awx.yml. The order is that in which objects need each other.
- name: Create the organisation
  awx.awx.organization:
    name: "{{ __awx_site }}"
    description: The mail service of {{ __awx_site }}
  register: __awx_made_organization

- name: Create the type of the credential for secrets
  awx.awx.credential_type:
    name: ha-mail
    description: Opens the secrets of a mail service, for a job and all that it starts
    kind: cloud
    inputs:
      fields: [{id: vault_password, type: string, label: Vault password, secret: true}]
      required: [vault_password]
    injectors:
      file: {template: "{{ '{{ vault_password }}' }}"}
      env:
        HA_MAIL_VAULT_PASSWORD_FILE: "{{ '{{ tower.filename }}' }}"
        # Reports as plain text; AWX does not heed ansible.cfg for this.
        ORIGINAL_STDOUT_CALLBACK: mail.ha.screen
  register: __awx_made_credential_type

- name: Create the credentials
  awx.awx.credential:
    name: "{{ item.name }}"
    organization: "{{ __awx_site }}"
    credential_type: "{{ item.type }}"
    inputs: "{{ {item.input: lookup('ansible.builtin.file', item.file, rstrip=item.input != 'ssh_key_data')} }}"
    update_secrets: "{{ awx_new_secrets | default(false) | bool }}"
  loop: "{{ __awx_credentials | selectattr('file') }}"
  loop_control:
    label: "{{ item.name }}"
  register: __awx_made_credentials

- name: Create the execution environment
  awx.awx.execution_environment:
    name: "{{ __awx_site }}"
    organization: "{{ __awx_site }}"
    image: "{{ awx_image }}"
  register: __awx_made_execution_environment

# It is synchronised before the first job, and until then AWX knows none of its playbooks; it takes their names only with allow_override.
- name: Create the project
  awx.awx.project:
    name: "{{ __awx_site }}"
    organization: "{{ __awx_site }}"
    scm_type: git
    scm_url: "{{ awx_project_url }}"
    scm_branch: "{{ awx_project_branch | default('') }}"
    credential: "{{ __awx_site ~ ' project' if awx_project_key_file | default('') else omit }}"
    scm_update_on_launch: true
    scm_update_cache_timeout: 300
    allow_override: true
    wait: false
  register: __awx_made_project

- name: Create the inventory
  awx.awx.inventory:
    name: "{{ __awx_site }}"
    organization: "{{ __awx_site }}"
    kind: '' # or check mode reports a change
  register: __awx_made_inventory

- name: Fill it from the project
  awx.awx.inventory_source:
    name: "{{ __awx_site }} inventory"
    organization: "{{ __awx_site }}"
    inventory: "{{ __awx_site }}"
    source: scm
    source_project: "{{ __awx_site }}"
    source_path: "{{ __awx_source | relpath(__awx_root) }}"
    credential: "{{ __awx_site }} secrets"
    execution_environment: "{{ __awx_site }}"
    overwrite: true
    overwrite_vars: true
    update_on_launch: true
    update_cache_timeout: 300

- name: Create a job template for each playbook
  awx.awx.job_template:
  args: "{{ item }}"
  loop: "{{ __awx_jobs.templates }}"
  loop_control:
    label: "{{ item.name }}"
  register: __awx_made_templates

- name: Create the workflows
  awx.awx.workflow_job_template:
  args: "{{ item }}"
  loop: "{{ __awx_jobs.workflows }}"
  loop_control:
    label: "{{ item.name }}"
  register: __awx_made_workflows

# They would start with the workflow, for nothing leads to them.
- name: Remove nodes that the workflows no longer have
  awx.awx.workflow_job_template_node:
    organization: "{{ __awx_site }}"
    workflow_job_template: "{{ item.0 }}"
    identifier: "{{ item.1 }}"
    state: absent
  loop: "{{ __awx_there | difference(__awx_wanted) }}"
  loop_control:
    label: "{{ item.0 }}: {{ item.1 }}"
  vars:
    __awx_names: "{{ __awx_jobs.workflows | map(attribute='name') }}"
    __awx_found: >-
      {{ query('awx.awx.controller_api', 'workflow_job_template_nodes', request_timeout=60, return_all=true,
               query_params={'workflow_job_template__organization__name': __awx_site})
         | selectattr('summary_fields.workflow_job_template.name', 'in', __awx_names) }}
    __awx_there: "{{ __awx_found | map(attribute='summary_fields.workflow_job_template.name') | zip(__awx_found | map(attribute='identifier')) }}"
    __awx_wanted: "{{ __awx_jobs.nodes | map(attribute='workflow_job_template') | zip(__awx_jobs.nodes | map(attribute='identifier')) }}"

- name: Create the nodes of the workflows
  awx.awx.workflow_job_template_node:
  args: "{{ item }}"
  loop: "{{ __awx_jobs.nodes }}"
  loop_control:
    label: "{{ item.workflow_job_template }}: {{ item.identifier }}"
  register: __awx_made_nodes

- name: Link them
  awx.awx.workflow_job_template_node:
  args: "{{ item }}"
  loop: "{{ __awx_jobs.links }}"
  loop_control:
    label: "{{ item.workflow_job_template }}: {{ item.identifier }}"

- name: Create the schedules
  awx.awx.schedule:
  args: "{{ item }}"
  loop: "{{ __awx_jobs.schedules }}"
  loop_control:
    label: "{{ item.unified_job_template }} {{ item.name }}"
