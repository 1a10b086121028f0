# Runs a playbook as a process of its own.
__upgrade_run_playbook: "{{ role_path }}/../../playbooks/tasks/run-playbook.yml"
