# Makes a site the standby of the active one, with the inventory of either. For a former active site it salvages the
# mail that only that site has, lists the account changes that only it has, and copies the database again.
#   ansible-playbook mail.ha.rejoin_site -e site=site_a [--check]
#   -e force=true    its database has no leader: go on without saving its directory
# After an interruption, run it again.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml

- name: Check the release and the secrets
  ansible.builtin.import_playbook: check-release.yml

- name: Rejoin a site
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Find a node to work from
      ansible.builtin.import_tasks: tasks/find-site-agent.yml
      vars:
        __site_argument: {name: site, value: "{{ site | default('') }}"}

    - name: Make the site the standby
      ansible.builtin.import_tasks: tasks/rejoin-site.yml
      vars:
        __rejoin_site: "{{ site }}"
        __rejoin_force: "{{ force | default(false) | bool }}"
