# Adds the other site of mail_sites to this running one, and fills it while mail flows. See docs/disaster-recovery.md.
#   ansible-playbook -i inventories/site_a playbooks/add-site.yml [--check]
# After an interruption, run it again: mail that was copied is not sent twice.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml

- name: 1. Check the other site's inventory
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Check that mail_sites says where it is
      ansible.builtin.assert:
        that: __far_site.inventory | default('', true) | length > 0
        fail_msg: >-
          mail_sites: found {{ 'no inventory for ' ~ __far_site.name if __two_sites else 'none' }}, expected two sites
          with the path of each one's inventory. See docs/disaster-recovery.md.
        quiet: true

    # A difference would only show when the databases refuse each other, or when mail fails after a switch.
    - name: Check that inventory, and that both agree
      ansible.builtin.include_tasks:
        file: tasks/run-playbook.yml
        apply: {check_mode: false}
      vars:
        run_playbook: check-sites.yml
        run_playbook_inventory: "{{ __far_site.inventory }}"
        run_playbook_log: add-site/check.log
        run_playbook_vars:
          __sites_expected: {site: "{{ __far_site.name }}", shared: "{{ __sites_shared }}"}

- name: 2. Prepare this site
  ansible.builtin.import_playbook: site.yml

- name: 3. Set up the other site, and fill it
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Check that all nodes of this site were prepared
      ansible.builtin.assert:
        that: __add_site_failed | length == 0
        fail_msg: "{{ __add_site_failed | join(', ') }} failed above, expected no node to. Fix that, then run this again."
        quiet: true
      vars:
        __add_site_failed: >-
          {{ cluster_gate_nodes | map('extract', hostvars) | selectattr('__site_finished', 'undefined')
             | map(attribute='inventory_hostname') | list }}

    - name: Say what a real run would do next
      mail.ha.show:
        text: Without --check, site.yml would now set up {{ __far_site.name }}, and all mail would be copied there.
      when: ansible_check_mode

    - name: Add the other site
      when: not ansible_check_mode
      block:
        - name: Set up its machines
          ansible.builtin.include_tasks: tasks/run-playbook.yml
          vars:
            run_playbook: site.yml
            run_playbook_inventory: "{{ __far_site.inventory }}"
            run_playbook_log: add-site/site.log

        - name: Find a node to work from
          ansible.builtin.import_tasks: tasks/find-site-agent.yml

        - name: Fill it, and make it the standby
          ansible.builtin.import_tasks: tasks/rejoin-site.yml
          vars:
            __rejoin_site: "{{ __far_site.name }}"

# site.yml only warns of a missing member, and the other site's warnings are only in its log.
- name: 4. Check the witness, if the two sites have one
  hosts: databases
  gather_facts: false
  tasks:
    - name: Check that all three members of its etcd work
      ansible.builtin.include_role:
        name: witness
        tasks_from: health
      when: __is_witness_member and not ansible_check_mode
