# Needs lab/old-servers.
scenario:
  name: password_page
  test_sequence: [check, converge, idempotence, verify]
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab/hosts.yml
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab/files/moving-in.yml
