scenario:
  name: site_agent
ansible:
  executor:
    args:
      # In place of the inventory of the usual lab, which has one site.
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab/shared.yml
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/tests/layouts/two-sites/hosts.yml
