# Replaces secrets while mail flows, at both sites (docs/secrets.md). All nodes must be up.
#   -e secrets=all | NAME,NAME    without it, a rotation that is under way continues
#   -e again=true                 also those that the rotation under way has begun or done
#   -e urgent=true                refuse old SRS addresses now, and not in seven days
#   -e clients_trust_ca=true      the mail clients have imported the next CA
# It fails while a secret waits for you, and says for what. After that, or after an interruption, run it again.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml
  vars:
    __limit_hosts: "{{ ['localhost'] + cluster_gate_nodes | list }}"

# Before the secrets are compared with the nodes, because a step may have been interrupted between two files.
- name: 1. Check what is asked for
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Check the names of the secrets
      mail.ha.secret_rotation:
        state: resumed
        secrets: &names "{{ secrets | default([]) }}"

- name: Check the release and the secrets
  ansible.builtin.import_playbook: check-release.yml

- name: 2. Replace the secrets
  hosts: localhost
  gather_facts: false
  vars:
    # The active site first, because the passive one gets the passwords of the database from it.
    __rotate_sites: >-
      {{ [{'name': 'site', 'inventory': []}] if not __two_sites
         else [{'name': __site.name, 'inventory': []}, __far_site][::1 if __own_site_mode == 'active' else -1] }}
  tasks:
    - name: With two sites, check the mode of this one
      ansible.builtin.import_tasks: tasks/check-site.yml
      vars:
        site_operation: A rotation
        site_modes: [active, passive]

    - name: Check that both sites can be reached
      ansible.builtin.assert:
        that: __far_site.inventory | default('') | length > 0
        fail_msg: >-
          mail_sites: found no inventory for {{ __far_site.name | default('') }}, expected its path, because both sites
          share their secrets. Nothing was changed.
        quiet: true
      when: __two_sites

    - name: Take the cluster lock
      ansible.builtin.import_tasks: tasks/lock.yml
      vars: {lock_operation: rotate-secrets.yml}

    - name: Rotate, and release the lock in any case
      block:
        - name: Plan the rotation
          mail.ha.secret_rotation:
            state: planned
            secrets: *names
            again: "{{ again | default(false) }}"
          register: __rotate_plan

        - name: Show the plan
          mail.ha.show:
            text: "{{ ['Secrets, and how far they are:'] + __rotate_plan.report | map('indent', 2, true) | list }}"

        # The first round brings the nodes to the present state, and each of the others to one more phase.
        - name: Go through the phases
          ansible.builtin.include_tasks: tasks/rotation-round.yml
          loop: "{{ range(12) | list }}" # four for each pass, and some for a wait that ends meanwhile
          loop_control:
            loop_var: __rotate_round
          when: __rotate_plan.phases | length > 0 and not ansible_check_mode

        - name: End the rotation if it is complete
          mail.ha.secret_rotation:
            state: finished
          register: __rotate_end
      always:
        - name: Release the cluster lock
          ansible.builtin.import_tasks: tasks/unlock.yml

    - name: Show the result
      mail.ha.show:
        text: >-
          {{ __rotate_end.report + __rotate_plan.own
             + ['Give the changed files of mail_secrets_dir to the other administrators and to AWX.',
                'docs/secrets.md says what a former holder can still read, and what only you can replace.'] }}
      when: not ansible_check_mode

    - name: Check that nothing waits
      ansible.builtin.assert:
        that: __rotate_end.phases | length == 0
        fail_msg: >-
          Not replaced yet: {{ __rotate_end.phases | join(', ') }}. Do what is said above, and run
          this playbook again without -e secrets. If someone else has left meanwhile, use -e secrets=all -e again=true.
        quiet: true
      when: not ansible_check_mode

    - name: Check that nothing was left out
      ansible.builtin.assert:
        that: __rotate_plan.own | length == 0
        fail_msg: >-
          Left out, as said above: {{ __rotate_plan.own | map('split', ':') | map('first') | join(', ') }}.
          All others are replaced, so do not repeat this command.
        quiet: true
      when: not ansible_check_mode
