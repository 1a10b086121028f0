# Upgrades the running cluster, one node after the other, while mail goes on: Debian's packages, the configuration of this checkout, restarts and reboots.
# Debian firewalls are the last ones (upgrade-firewalls.yml). Mailservers with the two-way replicator of an earlier version are converted first, all together.
#   ansible-playbook -i inventories/mysite playbooks/upgrade.yml --check    # the plan only
#   ansible-playbook -i inventories/mysite playbooks/upgrade.yml
#   -e upgrade=security     security updates only; all by default
#   -e reboot=never         auto by default: for a new kernel, an outdated network service, or at a package's request;
#                           or always
#   -e stop_after=1         one node of each kind, to see how it does before the others follow
#   -e only=mail2,lb1       these nodes only
#   -e window=22:00-05:00   by the control node's clock; no node begins that would not be ready by its end, and the next run does the others
#   -e accept_outage=true   with two sites: although the service stops while a node is down
# It stops at the first thing that is not well. The same command goes on from there; what is done is left out.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml
  vars:
    # With the firewalls that `only` names.
    __limit_hosts: >-
      {{ ['localhost'] + cluster_gate_nodes | list
         + (only | default('')).split(',') | map('trim') | intersect(groups['all']) }}
    __limit_advice: To upgrade some nodes, use -e only=NAME,NAME.

- name: 1. Check what is asked for
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Check the options
      ansible.builtin.assert:
        that: item.found in item.expected
        fail_msg: "{{ item.name }}: found '{{ item.found }}', expected {{ item.expected | join(', ') }}; give one of them."
        quiet: true
      loop:
        - {name: upgrade, found: "{{ upgrade | default('all') }}", expected: [all, security]}
        - {name: reboot, found: "{{ reboot | default('auto') }}", expected: [auto, always, never]}
      loop_control:
        label: "{{ item.name }}"

    - name: Check the number of nodes
      ansible.builtin.assert:
        that: stop_after | default(0) | string is match('^[0-9]+$')
        fail_msg: "stop_after: found '{{ stop_after | default(0) }}', expected a number of nodes of each kind; 1 for instance."
        quiet: true

    - name: Check the names of the nodes
      ansible.builtin.assert:
        that: __upgrade_unknown | length == 0
        fail_msg: "only: found '{{ __upgrade_unknown | join(', ') }}', expected names out of {{ __upgrade_nodes | join(', ') }}, with commas between them."
        quiet: true
      vars:
        __upgrade_nodes: "{{ cluster_gate_nodes | list + groups['firewalls'] | default([]) }}"
        __upgrade_unknown: "{{ (only | default('')).split(',') | map('trim') | select | difference(__upgrade_nodes) }}"

    - name: Check the window
      ansible.builtin.assert:
        that: window | mail.ha.upgrade_seconds_left(now()) > 0 or ansible_check_mode
        fail_msg: "window: it is {{ now().strftime('%H:%M') }} here, expected a time in {{ window }}; start this again then."
        quiet: true
      when: window | default('') | length > 0

- name: Refuse to run over a newer format
  ansible.builtin.import_playbook: check-release.yml

- name: Check the error budget
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Warn if the error budget is spent
      ansible.builtin.include_tasks: tasks/warn-of-error-budget.yml
      when: __monitored

- name: Lock the cluster
  hosts: localhost
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Take the cluster lock, or tell the next job why not
      block:
        - name: Take the cluster lock
          ansible.builtin.import_tasks: tasks/lock.yml
          vars:
            lock_operation: upgrade.yml
      rescue:
        - name: Give the result to the next job
          ansible.builtin.set_stats:
            data:
              upgrade_result: {healthy: false, upgraded: [], left: [], first_problem: "{{ ansible_failed_result.msg }}"}

        - name: Stop
          ansible.builtin.fail:
            msg: "{{ ansible_failed_result.msg }}"

- name: 2. Find out what there is to do
  hosts: loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  # After an unreachable host, any_errors_fatal fails all hosts of the play, but later plays on localhost would run.
  # 99 ends the run once all hosts have failed: Ansible requires that the percentage is exceeded.
  max_fail_percentage: 99
  vars:
    __upgrade_only: "{{ (only | default('')).split(',') | map('trim') | select | list }}"
  tasks:
    - name: Renew the internal certificates that are due
      ansible.builtin.include_role:
        name: certificates
        tasks_from: renew
      when: __upgrade_only | length == 0 or inventory_hostname in __upgrade_only

    - name: Refresh the lists of packages
      ansible.builtin.apt:
        update_cache: true
        cache_valid_time: 600
        lock_timeout: 300
      changed_when: false
      check_mode: false

    - name: See what there is to upgrade
      mail.ha.node_upgrades_info:
        security: "{{ upgrade | default('all') == 'security' }}"
      register: __upgrade_node

    - name: Look whether an earlier run stopped here
      ansible.builtin.stat:
        path: /etc/ha-mail/upgrade-begun
        get_checksum: false
      register: __upgrade_begun

    - name: See whether the mailservers have to be converted, and check that no seat would move
      ansible.builtin.include_role:
        name: replicator
        tasks_from: plan
      vars:
        __replicator_run_roles: &conversion [dovecot, replicator, queue_journal, postfix]
      when: __replicated and (__upgrade_only | length == 0 or __upgrade_only | intersect(groups['mailservers']) | length > 0)

    - name: Read the placement of the seats, which is part of the mail servers' configuration
      ansible.builtin.include_role:
        name: replicator
        tasks_from: stored
      when: __replicated and __replicator_plan is not defined

    - name: Compare its configuration with this release and the inventory
      mail.ha.node_configuration:
      register: __upgrade_configuration

    - name: Read the cluster's health and the role of each node
      ansible.builtin.include_role:
        name: cluster_gate
      vars:
        cluster_gate_expect: nothing
        cluster_gate_show: false

# Before the nodes' turns, which are refused while the witness is down, as it is once its certificate has expired.
- name: Renew the certificate of the witness
  hosts: "{{ groups['witnesses'] | default([]) or '!all' }}" # no warning where there is no such group
  gather_facts: false
  ignore_unreachable: true
  vars:
    mail_address: "{{ mail_witness.address }}"
  tasks:
    # A failure of this play's only host would end the run, with the lock held and no result for the next job.
    - name: Renew it, or warn
      when: __is_witness and not (only | default('')).split(',') | map('trim') | select | list
      block:
        - name: Renew it if it is due
          ansible.builtin.include_tasks: tasks/on-witness.yml
          vars: {__witness_tasks: renew-witness.yml}
      rescue:
        - name: Warn that the renewal failed
          mail.ha.show:
            text: >-
              WARNING: the certificate of the witness {{ inventory_hostname }} could not be checked or renewed, and the
              upgrade goes on without that. Fix the error above, then run mail.ha.renew_certificates.

- name: 3. Plan, and convert the mailservers
  hosts: localhost
  gather_facts: false
  any_errors_fatal: true
  vars: &planned
    __upgrade_converting: "{{ hostvars[cluster_gate_nodes | first].__replicator_plan.converting | default([]) }}"
    __upgrade_conversion_roles: *conversion
    __upgrade_verdict: "{{ hostvars[cluster_gate_nodes | first].cluster_gate_verdict }}"
    __upgrade_results: {upgrades: __upgrade_node, begun: __upgrade_begun, configuration: __upgrade_configuration}
    __upgrade_words: {reboot: "{{ reboot | default('auto') }}", only: "{{ (only | default('')).split(',') | map('trim') | select | list }}",
                      most: "{{ stop_after | default(0) | int }}"}
  tasks:
    - name: Plan
      ansible.builtin.set_fact:
        __upgrade_plan: >-
          {{ cluster_gate_nodes | mail.ha.upgrade_plan(hostvars, __upgrade_results, __upgrade_verdict, __upgrade_words) }}

    - name: Show the conversion
      mail.ha.show:
        text: |-
          First, conversion of {{ __upgrade_converting | join(', ') }} to the one-way replicator, together and while they stay in service:
            Dovecot, the replicator, the queue journal and Postfix get this release's configuration, and copies that differ are united.
            Mail clients may have to reconnect. Until the copies are in sync, new changes may be on one disk only.
      when: __upgrade_converting | length > 0

    - name: Show the plan
      mail.ha.show:
        text: "{{ __upgrade_plan.text }}"
      when: __upgrade_plan.turns | length > 0 or __upgrade_converting | length == 0

    # Full redundancy is not required yet: the conversion is what repairs copies that differ, and an interrupted one leaves the cluster degraded.
    - name: Convert the mailservers
      when: __upgrade_converting | length > 0 and not ansible_check_mode
      block:
        - name: Run site.yml for the roles that have to change together
          ansible.builtin.include_tasks: tasks/run-playbook.yml
          vars:
            run_playbook: site.yml
            run_playbook_limit: ["--limit=databases:mailservers", "--tags=directory,{{ __upgrade_conversion_roles | join(',') }}"]
            run_playbook_log: upgrade/conversion.log
      rescue:
        - name: Give the result to the next job
          ansible.builtin.set_stats:
            data:
              upgrade_result:
                healthy: false
                upgraded: []
                left: "{{ __upgrade_plan.turns | map(attribute='node') | list }}"
                first_problem: "{{ ansible_failed_result.msg }}"

        - name: Stop, and say how to go on
          ansible.builtin.fail:
            msg: >-
              The conversion of the mailservers stopped, and no node was taken out of service. {{ ansible_failed_result.msg }} Mailboxes may not be
              replicated until it is finished: fix the cause, then give the same command again.

- name: 4. Check the cluster after a conversion
  hosts: loadbalancers:mailservers:databases:monitors:backups
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 99
  tasks:
    - name: Wait until it is fully redundant
      ansible.builtin.include_role:
        name: cluster_gate
      vars:
        cluster_gate_expect: nothing
        cluster_gate_patience: 180
        cluster_gate_show: false
      when: __replicator_plan.converting | default([]) | length > 0 and not ansible_check_mode

- name: 5. Upgrade one node after the other
  # Without a connection of its own, for it sends tasks to nodes.
  hosts: localhost
  gather_facts: false
  vars: *planned
  tasks:
    - name: With two sites, check that these nodes may be taken down
      ansible.builtin.import_tasks: tasks/check-site.yml
      vars:
        site_operation: An upgrade
        site_modes: [active, passive]
        site_stopping: "{{ __upgrade_plan.turns | map(attribute='node') | list }}"
        site_accept_outage: "{{ accept_outage | default(false) }}"
      when: __upgrade_plan.turns | length > 0 and not ansible_check_mode

    # One that an earlier run has left out of service may be missing.
    - name: Check that the cluster is fully redundant
      ansible.builtin.assert:
        that: __upgrade_verdict.healthy or __upgrade_plan.turns[0].begun and __upgrade_plan.turns[0].node in __upgrade_verdict.can_lose + [__only_machine]
        fail_msg: >-
          The cluster is not fully redundant, so no node is taken out of service: {{ __upgrade_verdict.problems | join(' ') }}
          mail.ha.check_health shows the details.
        quiet: true
      when: __upgrade_plan.turns | length > 0 and not ansible_check_mode

    - name: Upgrade, and tell the next job how it went
      block:
        - name: Upgrade
          ansible.builtin.include_role:
            name: upgrade
          vars:
            upgrade_turns: "{{ __upgrade_plan.turns }}"
            upgrade_words: {upgrade: "{{ upgrade | default('all') }}", reboot: "{{ reboot | default('auto') }}"}
            upgrade_window: "{{ window | default('') }}"
          when: __upgrade_plan.turns | length > 0 and not ansible_check_mode
      always:
        - name: Give the result to the next job
          ansible.builtin.set_stats:
            data:
              upgrade_result:
                healthy: "{{ __upgrade_as_planned }}"
                upgraded: "{{ __upgrade_done | default([]) }}"
                left: "{{ __upgrade_left }}"
                first_problem: "{{ '' if __upgrade_as_planned else __upgrade_problem | default('It ended before the first node; its output says why.') }}"
          vars:
            __upgrade_left: "{{ __upgrade_plan.turns | map(attribute='node') | reject('in', __upgrade_done | default([])) | list }}"
            __upgrade_as_planned: "{{ ansible_check_mode or __upgrade_left == __upgrade_waits | default([]) }}"

    - name: See whether the firewalls are wanted too, and whether there is time
      ansible.builtin.set_fact:
        __upgrade_firewalls: >-
          {{ 'no' if mail_firewall_platform | default('') != 'linux'
                     or __upgrade_words.only and not __upgrade_words.only | intersect(groups['firewalls'] | default([]))
             else 'later' if window | default('') and not ansible_check_mode and window | mail.ha.upgrade_seconds_left(now()) < 300 else 'yes' }}

    - name: Say that they wait for the next run
      mail.ha.show:
        text: "The window {{ window | default('') }} ends within five minutes, so the firewalls wait for the next run."
      when: __upgrade_firewalls == 'later'

- name: 6. Upgrade the firewalls
  import_playbook: upgrade-firewalls.yml
  vars: {__release_skip: true}
  when: hostvars['localhost'].__upgrade_firewalls == 'yes'

- name: Unlock the cluster
  hosts: localhost
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Release the cluster lock
      ansible.builtin.import_tasks: tasks/unlock.yml
