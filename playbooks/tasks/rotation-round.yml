# One round of rotate-secrets.yml. A secret enters its next phase only when every node of both sites has had this one.
- name: Apply a phase, and enter the next
  when: __rotate_round == 0 or __rotate_has_work
  vars:
    run_playbook_inventory: "{{ __rotate_site.inventory }}"
    run_playbook_log: >-
      rotate-secrets/{{ __rotate_round }}-{{ __rotate_site.name }}-{{ run_playbook | splitext | first }}.log
  block:
    - name: Create the certificate of the next CA
      ansible.builtin.include_role: {name: certificates, tasks_from: authority}
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
        __certificates_ca_key: "{{ certificates_authority_dir | expanduser }}/ca.key.next"
        __certificates_ca_crt: "{{ certificates_authority_dir | expanduser }}/ca.crt.next"
      when: __rotation.ca | default('') == 'prepared'

    # Pending changes of the inventory get their staged rollout in the first round, unless that resumes a phase.
    - name: Configure the nodes
      ansible.builtin.include_tasks: run-playbook.yml
      vars:
        run_playbook: site.yml
        run_playbook_vars: "{{ {'mail_rollout': 'parallel'} if __rotate_round or __rotate_plan.has_work else {} }}"
      loop: "{{ __rotate_sites }}"
      loop_control: &site {loop_var: __rotate_site, label: "{{ __rotate_site.name }}"}

    # site.yml only warns of a witness that it cannot reach. Either site's inventory may be the one that has it.
    - name: Configure the witness
      ansible.builtin.include_tasks: run-playbook.yml
      vars: {run_playbook: witness.yml}
      loop: "{{ __rotate_sites if __witnessed and 'ca' in __rotation else [] }}"
      loop_control: *site

    - name: Forget why secrets have waited
      mail.ha.secret_rotation:
        state: cleared

    - name: Do what is not configuration, and find out which secrets have to wait
      ansible.builtin.include_tasks: run-playbook.yml
      vars: {run_playbook: _rotation_steps.yml}
      loop: "{{ __rotate_sites }}"
      loop_control: *site

    - name: Wait until the cluster is healthy
      ansible.builtin.include_tasks: run-playbook.yml
      vars: {run_playbook: check-health.yml, run_playbook_tries: 8, run_playbook_pause: 15}
      loop: "{{ __rotate_sites }}"
      loop_control: *site

    - name: Confirm the cluster lock
      ansible.builtin.include_tasks: lock.yml

    - name: Enter the next phase
      mail.ha.secret_rotation:
        state: advanced
      register: __rotate_advanced

    - name: Note whether another round is needed
      ansible.builtin.set_fact:
        __rotate_has_work: "{{ __rotate_advanced.has_work }}"

    - name: Show the progress
      mail.ha.show:
        text: "{{ ['Next round:'] + __rotate_advanced.report | map('indent', 2, true) | list }}"
      when: __rotate_advanced.has_work
