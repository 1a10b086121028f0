# `verify` is called by itself: it needs accounts, which accounts.yml makes.
scenario:
  name: archive
  test_sequence: [check, converge, idempotence]
ansible:
  executor:
    args:
      # In place of the inventory of the usual lab, which has no archive.
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab/shared.yml
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/tests/layouts/two-sites/hosts.yml
