# Stops sending, waits until mail already on its way is accepted and delivered (at most ledger_settings.stragglers), and ends the prober.
# Takes -e ledger_name and -e ledger_from, as ledger-start.yml does.
- name: Check the arguments
  hosts: localhost
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check that the inventory has the host with the ledger
      ansible.builtin.assert:
        that: ledger_from | default('outside') in groups['all']
        fail_msg: The inventory has no host {{ ledger_from | default('outside') }} that could be running a ledger; name it with -e ledger_from=HOST.
        quiet: true

- name: Stop the ledger
  hosts: "{{ ledger_from | default('outside') }}"
  gather_facts: false
  tasks:
    - name: Look for the ledger
      ansible.builtin.stat:
        path: "{{ __ledger_dir }}/site.json"
      register: __ledger_there

    - name: Check that the ledger is on this host
      ansible.builtin.assert:
        that: __ledger_there.stat.exists
        fail_msg: There is no ledger {{ __ledger_name }} on {{ inventory_hostname }}; mail.ha.ledger_start starts one.
        quiet: true

    - name: Stop the prober
      ansible.builtin.command:
        cmd: "{{ __ledger_command }} stop --dir {{ __ledger_dir }}"
        chdir: "{{ __ledger_program }}"
      register: __ledger_result
      changed_when: true
      failed_when: false

    - name: Check that the prober has ended
      ansible.builtin.assert:
        that: __ledger_result.rc == 0
        fail_msg: "{{ __ledger_result.stderr }}"
        quiet: true
