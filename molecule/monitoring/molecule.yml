scenario:
  name: monitoring
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab/hosts.yml
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab/files/monitoring.yml
