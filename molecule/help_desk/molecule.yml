# Needs a running lab of one of tests/layouts.
scenario:
  name: help_desk
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab/shared.yml
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/tests/layouts/${LAYOUT:-internet}/hosts.yml
