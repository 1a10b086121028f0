# Needs a running lab of one of tests/layouts, and leaves webmail on there.
scenario:
  name: webmail
  test_sequence: [prepare, check, converge, idempotence, verify]
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab/shared.yml
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/tests/layouts/${LAYOUT:-internet}/hosts.yml
        - '--extra-vars={"mail_webmail": {"enabled": true}}'
