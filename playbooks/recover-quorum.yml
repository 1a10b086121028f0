# Brings the service back after most database nodes are permanently lost (docs/lost-quorum.md).
#   ansible-playbook mail.ha.recover_quorum -e lost=mail1,mail2 [--check]
#   -e confirm=mail1,mail2    the lost nodes once more; without it the run only shows what would be lost
#   -e lost=mail1,mail2,site_b    with two sites: the other one is lost too, and is given up
# If it stops, run it again. Afterwards run mail.ha.rebuild_node for each lost node.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml
  vars:
    __limit_hosts: "{{ ['localhost'] + cluster_gate_nodes | list }}"

- name: 1. Check the arguments
  hosts: localhost
  gather_facts: false
  any_errors_fatal: true
  vars:
    __recovery_known: >-
      {{ (groups['databases'] + groups['mailservers'] + groups['loadbalancers'] | default([])) | unique | sort }}
    __recovery_left: "{{ groups['databases'] | reject('in', __recovery_lost) | sort }}"
  tasks:
    - name: Set the result for the next job in case this run fails
      ansible.builtin.set_stats:
        data: {recover_quorum_result: {done: false}}

    - name: Read the names
      ansible.builtin.set_fact:
        "__recovery_{{ item }}": >-
          {{ [lookup('ansible.builtin.vars', item, default='')] | flatten | map('string') | map('split', ',') | flatten
             | map('trim') | select | unique | sort }}
      loop: [lost, confirm]

    - name: Tell the other site from the nodes
      ansible.builtin.set_fact:
        __recovery_named: "{{ __recovery_lost }}"
        __recovery_lost: "{{ __recovery_lost | difference([__far_site.name] if __two_sites else []) | sort }}"

    - name: Check the names of the lost nodes
      ansible.builtin.assert:
        that: __recovery_named | length > 0 and __recovery_lost is subset(__recovery_known)
        fail_msg: >-
          lost: found '{{ __recovery_lost | reject('in', __recovery_known) | join(', ') }}', expected some of
          {{ __recovery_known | join(', ') }}; name them with -e lost=NAME,NAME. Other hosts need only
          mail.ha.rebuild_node.
        quiet: true

    # The record of the active site is in etcd, so an outdated member could reopen a site that has been replaced.
    - name: Check that no other site is left
      ansible.builtin.assert:
        that: __far_site.name in __recovery_named
        fail_msg: >-
          Found two sites, and {{ __far_site.name }} is not among what is lost. If it runs, it has the better copy: run
          mail.ha.switch_site with -e to={{ __far_site.name }} -e confirm={{ __site.name }} and its inventory, unless it
          is active already. "Two sites" in docs/lost-quorum.md says how {{ __site.name }} then becomes its standby. If
          {{ __far_site.name }} is lost too, or its copy is of no use, switch it off and give it up:
          -e lost={{ (__recovery_lost + [__far_site.name]) | join(',') }}. Nothing was changed.
        quiet: true
      when: __two_sites

    - name: Check that a database node is left
      ansible.builtin.assert:
        that: __recovery_left | length > 0
        fail_msg: >-
          lost: found all database nodes, expected a survivor. Follow "All databases are lost" in docs/backups.md.
          Nothing was changed.
        quiet: true

    - name: Check that the majority is lost
      ansible.builtin.assert:
        that: __recovery_left | length * 2 <= groups['databases'] | length
        fail_msg: >-
          {{ __recovery_left | join(', ') }} are a majority of the database nodes, expected a minority. Start etcd on
          them, and run mail.ha.rebuild_node for each lost node.{{ ' If ' ~ __far_site.name ~ ' was the active site,
          run mail.ha.switch_site first. mail.ha.remove_site gives it up.' if __two_sites else '' }} Nothing was changed.
        quiet: true

    - name: Group the nodes
      ansible.builtin.add_host:
        name: "{{ item }}"
        groups: ["{{ '__recovery_gone' if item in __recovery_lost else '__recovery_survivors' }}"]
      loop: "{{ __recovery_known }}"
      changed_when: false

- name: Refuse to run over a newer format
  ansible.builtin.import_playbook: check-release.yml

- name: 2. Read what the survivors have
  hosts: __recovery_survivors:__recovery_gone
  strategy: ansible.builtin.linear
  gather_facts: false
  ignore_unreachable: true
  vars:
    __recovery_lost: &lost "{{ hostvars['localhost'].__recovery_lost }}"
    ansible_ssh_timeout: 5
  tasks:
    # A fenced node, or a new machine at its address, is harmless.
    - name: Check whether a lost node runs
      ansible.builtin.raw: "[ ! -e /etc/ha-mail/tls/node.crt ] || [ -e /etc/ha-mail/fenced ] || echo running"
      register: __recovery_answer
      changed_when: false
      failed_when: false
      check_mode: false
      timeout: 30
      ignore_errors: true # failed_when does not apply to a timeout
      when: inventory_hostname in __recovery_lost

    # The mail daemons have a negative nice value, and the retries of deferred senders can keep them busy. Without
    # logind's user.slice, each task would then wait many seconds for a CPU. The priority ends with the connection.
    - name: Raise the CPU priority of this ssh connection
      ansible.builtin.raw: >-
        pid=$$; while [ "$pid" -gt 1 ]; do
        grep -qx sshd-session "/proc/$pid/comm" && renice --priority -10 --pid "$pid";
        pid=$(sed -n 's/^PPid:\s*//p' "/proc/$pid/status"); done
      changed_when: false
      failed_when: false
      check_mode: false
      when: inventory_hostname not in __recovery_lost

    - name: Read etcd and the directory
      mail.ha.survivor_info:
        lost: "{{ dict(__recovery_lost | zip(__recovery_lost | map('extract', hostvars, 'mail_address'))) }}"
        agent_port: "{{ mail_ports.node_agent }}"
        database: "{{ __is_database }}"
        scope: "{{ postgresql_patroni_scope | default(omit) }}"
        port: "{{ mail_ports.postgresql }}"
      register: __recovery_report
      when: inventory_hostname not in __recovery_lost

- name: 3. Plan the recovery
  hosts: localhost
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Choose the newest copies
      ansible.builtin.set_fact:
        __recovery_plan: >-
          {{ dict(__recovery_nodes | zip(__recovery_nodes | map('extract', hostvars)
                                         | map(attribute='__recovery_report', default={})))
             | mail.ha.quorum_plan(__recovery_lost, __recovery_answering, now().timestamp()) }}
      vars:
        __recovery_nodes: "{{ groups['__recovery_survivors'] }}"
        __recovery_answering: >-
          {{ __recovery_lost | map('extract', hostvars) | selectattr('__recovery_answer.stdout', 'defined')
             | selectattr('__recovery_answer.stdout', 'search', 'running') | map(attribute='inventory_hostname') }}

    - name: Check that the quorum can be recovered
      ansible.builtin.assert:
        that: __recovery_plan.refusals | length == 0
        fail_msg: "{{ __recovery_plan.refusals | join(' ') }} Nothing was changed."
        quiet: true

    - name: Read what is lost with the other site
      ansible.builtin.include_tasks: tasks/recover-site-preview.yml
      when: __two_sites

- name: Read what the survivors have of the mail
  ansible.builtin.import_playbook: _recover_mail_preview.yml

- name: 4. Show the loss, and ask for the confirmation
  hosts: localhost
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Show what the survivors have and lack
      mail.ha.show:
        text: "{{ __recovery_site_text | default('') }}{{ __recovery_plan.text }}\n{{ __recovery_mail.text }}"

    - name: Check that the mail can be recovered
      ansible.builtin.assert:
        that: __recovery_mail.refusals | length == 0
        fail_msg: "{{ __recovery_mail.refusals | join(' ') }} Nothing was changed."
        quiet: true

    - name: Check the confirmation
      ansible.builtin.assert:
        that: __recovery_confirm == __recovery_named
        fail_msg: >-
          confirm: found '{{ __recovery_confirm | join(',') }}', expected {{ __recovery_named | join(',') }}; nothing was
          changed. If one of them can be started again, do that instead, and nothing is lost. If they are switched off
          and you accept the loss shown above, add -e confirm={{ __recovery_named | join(',') }}.
        quiet: true
      when: not ansible_check_mode

    - name: Keep what was announced
      when: not ansible_check_mode
      block:
        - name: Create the folder of recoveries
          ansible.builtin.file:
            path: "{{ mail_state_dir }}/recoveries"
            state: directory
            mode: '0755'

        # A repeated run sees survivors that have changed since, and would announce less.
        - name: Save the first announcement of this recovery
          ansible.builtin.copy:
            content: "{{ {'recovery': __recovery_plan.record.recoveries | last, 'text': __recovery_plan.text,
                          'site': __recovery_site_text | default(''),
                          'complete_until': __recovery_plan.complete_until, 'mail': __recovery_mail} | to_nice_json }}\n"
            dest: "{{ mail_state_dir }}/recoveries/{{ (__recovery_plan.record.recoveries | last).id }}.json"
            force: false
            mode: '0644'

- name: 5. Restore etcd and the directory
  hosts: __recovery_survivors
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  max_fail_percentage: 99
  vars:
    __recovery_plan: "{{ hostvars['localhost'].__recovery_plan }}"
    __recovery_lost: *lost
  tasks:
    - name: Stop here in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    # The leases of the survivors are all that can be had.
    - name: Take the cluster lock
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_operation: recover-quorum.yml
        __lock_nodes: "{{ groups['databases'] | reject('in', __recovery_lost) | list }}"

    - name: Install the fence where an earlier release has none
      ansible.builtin.include_role:
        name: node_agent
        tasks_from: configure

    # First, so that no old majority can come back beside the new cluster.
    - name: Give up the lost nodes
      ansible.builtin.include_role:
        name: node_agent
        tasks_from: record
      vars:
        node_agent_record: "{{ __recovery_plan.record }}"

    - name: Restart etcd from the newest member
      ansible.builtin.include_role:
        name: etcd
        tasks_from: force
      when: inventory_hostname == __recovery_plan.forced

    # All of them first, so that none is asked for the members of the old cluster.
    - name: Give up the etcd data of the other survivors
      ansible.builtin.include_role:
        name: etcd
        tasks_from: set_aside
      when: inventory_hostname in __recovery_plan.rejoining

    - name: Add the other members, one at a time
      ansible.builtin.include_role:
        name: etcd
        tasks_from: rejoin
      loop: "{{ __recovery_plan.rejoining }}"
      loop_control: {loop_var: __recovery_member}
      when: inventory_hostname == __recovery_member

    - name: Install the site agent of this release
      ansible.builtin.include_role:
        name: site_agent
        tasks_from: configure
      when:
        - __two_sites and hostvars['localhost'].__recovery_site_preview.rc == 2
        - inventory_hostname in groups['databases'] + groups['mailservers']

    # Before the takeover, because the database of a passive site takes no writes.
    - name: Make this the active site
      ansible.builtin.include_tasks: tasks/recover-site.yml
      vars: {__recovery_site_step: open}
      when: __two_sites and inventory_hostname == __recovery_plan.leader

    - name: Make the newest directory the leader
      mail.ha.patroni_takeover: &takeover
        name: "{{ inventory_hostname }}"
        lost: "{{ __recovery_lost }}"
        scope: "{{ postgresql_patroni_scope | default(omit) }}"
        port: "{{ mail_ports.postgresql }}"
      register: __recovery_takeover
      when: inventory_hostname == __recovery_plan.leader

    - name: Mark the recovery if Patroni has elected another survivor
      mail.ha.patroni_takeover: *takeover
      when:
        - inventory_hostname != __recovery_plan.leader
        - inventory_hostname == hostvars[__recovery_plan.leader].__recovery_takeover.leader | default('')

    - name: Wait until the site is open
      ansible.builtin.command:
        argv: ["{{ __site_program }}", status, --json]
      register: __recovery_site_status
      changed_when: false
      until: __recovery_site_status.rc == 0 and (__recovery_site_status.stdout | from_json).mode == 'active'
      retries: 60
      delay: 2
      when: __two_sites and inventory_hostname in groups['databases'] + groups['mailservers']

- name: Serve the seats, and accept mail
  ansible.builtin.import_playbook: _recover_mail.yml

- name: 6. Check the service
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Stop here in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    # Only now, because it waits for the delivery of that site's queues.
    - name: Give up the other site
      ansible.builtin.include_tasks: tasks/recover-site.yml
      vars: {__recovery_site_step: remove}
      when: __two_sites

    - name: Release the cluster lock
      ansible.builtin.import_tasks: tasks/unlock.yml

    - name: Test the service as a client
      block:
        - name: Send and read test mails
          ansible.builtin.include_tasks: tasks/run-playbook.yml
          vars:
            run_playbook: check-service.yml
            run_playbook_log: recoveries/check-service.log
            run_playbook_tries: 3
            run_playbook_vars:
              check_service_from: >-
                {{ 'outside' if 'outside' in groups['all']
                   else (groups['mailservers'] + groups['databases']) | reject('in', __recovery_lost) | first }}
              check_service_mx: []
              __check_service_without: "{{ __recovery_lost }}"
      rescue:
        - name: Fail without a test mail
          ansible.builtin.fail:
            msg: >-
              The quorum is restored, but the test of the service failed: {{ ansible_failed_result.msg }} See
              mail.ha.check_health, and run this again.

    - name: Say what to do next
      mail.ha.show:
        text: |-
          DEGRADED: mail is accepted and users log in, without {{ __recovery_named | join(', ') }}.
          What was announced is in {{ mail_state_dir }}/recoveries/{{ (__recovery_plan.record.recoveries | last).id }}.json.
          {% if __two_sites %}
          Remove the addresses of {{ __far_site.name }} from DNS, its MX record too, and make sure that
          {{ mail_service_name }} points to {{ __site.client_addresses | join(', ') }}. Before the rebuilds, remove mail_sites,
          mail_witness, mail_site_dns and mail_site_bandwidth_mbit from this inventory. After them, run mail.ha.site.
          {% endif %}
          Until the rebuilds, one more loss can destroy mail. Install Debian 13 on a machine with each lost node's
          address, and run these, one after the other:
          {% for node in __recovery_lost %}
            ansible-playbook mail.ha.rebuild_node -e node={{ node }}
          {% endfor %}
          If a lost node can be started after all, read "A lost node returns" in docs/lost-quorum.md first.

    - name: Give the result to the next job
      ansible.builtin.set_stats:
        data: {recover_quorum_result: {done: true, lost: "{{ __recovery_named }}"}}
