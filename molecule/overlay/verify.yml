- name: Verify, on the lab of LAYOUT=hoster
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Run the tests of this role
      ansible.builtin.command:
        cmd: pytest -q -p no:cacheprovider tests/e2e/test_overlay.py
        chdir: "{{ playbook_dir }}/../.."
      changed_when: false
