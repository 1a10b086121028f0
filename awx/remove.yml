# Removes from AWX what create.yml has created; for playbooks/awx.yml. The organisation stays, for it has users and teams.
- name: Remove the workflows
  awx.awx.workflow_job_template:
    name: "{{ item.name }}"
    organization: "{{ __awx_site }}"
    state: absent
  loop: "{{ __awx_jobs.workflows }}"
  loop_control:
    label: "{{ item.name }}"

- name: Remove the job templates, with their schedules
  awx.awx.job_template:
    name: "{{ item.name }}"
    organization: "{{ __awx_site }}"
    state: absent
  loop: "{{ __awx_jobs.templates }}"
  loop_control:
    label: "{{ item.name }}"

- name: Remove the inventory
  awx.awx.inventory:
    name: "{{ __awx_site }}"
    organization: "{{ __awx_site }}"
    state: absent
  register: __awx_inventory_removed
  # AWX deletes an inventory in the background, and refuses a second request meanwhile.
  failed_when:
    - __awx_inventory_removed is failed
    - "'already pending deletion' not in __awx_inventory_removed.msg | default('')"

- name: Remove the project
  awx.awx.project:
    name: "{{ __awx_site }}"
    organization: "{{ __awx_site }}"
    state: absent

- name: Remove the execution environment
  awx.awx.execution_environment:
    name: "{{ __awx_site }}"
    state: absent

- name: Remove the credentials
  awx.awx.credential:
    name: "{{ item.name }}"
    organization: "{{ __awx_site }}"
    credential_type: "{{ item.type }}"
    state: absent
  loop: "{{ __awx_credentials }}"
  loop_control:
    label: "{{ item.name }}"
