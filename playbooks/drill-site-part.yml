# What drill-site.yml does at one site, with that site's inventory. One part is also for use after a killed drill:
#   -e drill_part=power-on    power on all hosts of this site with mail_power_commands, and wait for its nodes
- name: Act on the site
  hosts: "{{ '!all' if drill_part | default('') == 'publish' else 'mailservers:databases' }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  any_errors_fatal: true
  vars:
    __drill_status_command: "{{ __site_program | default('/usr/local/lib/ha-mail/site') }} status --json"
    __drill_hosts: "{{ groups[__site.name] }}"
    __drill_commands: "{{ __drill_hosts | map('extract', drill_power_commands) }}"
    __drill_wait: "{{ __drill_seconds | default(300) | int }}"
    # The status command prints no JSON until the node's agent runs.
    __drill_status: "{{ __drill_read.stdout | from_json if __drill_read.stdout | default('') is match('{') else {} }}"
    __drill_as_expected: >-
      {{ __drill_status | length > 0 and __drill_status | combine(__drill_expect) == __drill_status }}
    # A site stays the standby while the line is cut or its copies stall. The limit is that of a planned switch.
    __drill_max_lag: 10
    __drill_lags:
      directory: "{{ __drill_status.directory.lag_seconds | default(none) }}"
      mailboxes: "{{ __drill_status.mailbox_lag_seconds | default(none) }}"
    __drill_in_sync: >-
      {{ drill_part != 'await' or 'standby' not in __drill_expect
         or __drill_lags.values() | select('number') | select('lt', __drill_max_lag) | list | length == 2 }}
  tasks:
    - name: Check the part
      ansible.builtin.assert:
        that: __two_sites and (drill_part | default('') == 'power-on' or __drill_output is defined)
        fail_msg: >-
          Found drill_part='{{ drill_part | default('') }}' and {{ 'two sites' if __two_sites else 'one site' }},
          expected power-on and two sites; start a drill with mail.ha.drill_site.
        quiet: true
      run_once: true

    - name: Switch the power of all hosts at once
      ansible.builtin.shell: |
        date +%s.%N
        {% for commands in __drill_commands %}
        sh -c {{ commands[drill_part.removeprefix('power-')] | quote }} >&2 & children="$children $!"
        {% endfor %}
        for child in $children; do wait "$child" || failed=1; done
        date +%s.%N
        exit "${failed:-0}"
      delegate_to: localhost
      run_once: true
      register: __drill_power
      changed_when: true
      when: drill_part in ['power-off', 'power-on']

    - name: Wait for the nodes
      ansible.builtin.wait_for_connection:
        timeout: "{{ __drill_wait }}"
      timeout: 0
      when: drill_part == 'power-on'

    - name: Read the state of the pair, until it is as expected
      ansible.builtin.command: "{{ __drill_status_command }}"
      register: __drill_read
      until: (__drill_as_expected and __drill_in_sync) or __drill_read.attempts | default(1) > __drill_wait // 2
      retries: "{{ __drill_wait // 2 + 1 }}"
      delay: 2
      changed_when: false
      failed_when: false
      timeout: 0
      when: drill_part in ['inspect', 'await', 'stay-closed']

    - name: Check the state of the pair
      ansible.builtin.assert:
        that: __drill_as_expected
        fail_msg: >-
          Found {{ __drill_status | dict2items | selectattr('key', 'in', __drill_expect) | items2dict | to_json
                   if __drill_status else 'no status (' ~ __drill_read.stderr | default('') ~ ')' }},
          expected {{ __drill_expect | to_json if __drill_expect else 'one' }}; see mail.ha.show_sites.
        quiet: true
      when: __drill_read is not skipped

    - name: Check that the standby is in sync
      ansible.builtin.assert:
        that: __drill_in_sync
        fail_msg: >-
          Found the standby's lag in seconds at {{ __drill_lags | to_json }}, expected less than {{ __drill_max_lag }};
          check the line between the sites, and see mail.ha.show_sites.
        quiet: true
      when: drill_part == 'await'

    # Every node is closed just after its boot. One that wrongly opened would do so as soon as it found its neighbours.
    - name: Watch the mode while the site comes up
      ansible.builtin.command: "{{ __drill_status_command }}"
      loop: "{{ range(1 + __objectives.timers.site_gate_seconds // 2) | list if drill_part == 'stay-closed' else [] }}"
      loop_control:
        pause: "{{ __drill_pause | default(2) }}"
      register: __drill_watched
      changed_when: false
      failed_when: false

    - name: Check that the site stayed closed
      ansible.builtin.assert:
        that: __drill_modes == ['closed']
        fail_msg: >-
          Found the modes {{ __drill_modes | join(', ') }} at the old site, expected only closed until the rejoin. If it
          is active, both sites may serve: power it off, and see mail.ha.show_sites.
        quiet: true
      vars:
        __drill_modes: >-
          {{ ([__drill_read] + __drill_watched.results) | map(attribute='stdout') | select('match', '{')
             | map('from_json') | map(attribute='mode') | unique }}
      when: drill_part == 'stay-closed'

    - name: Check that the site can be drilled
      when: drill_part == 'inspect'
      block:
        - name: Read which release configured the node
          mail.ha.node_release:
            secrets: require
            path: "{{ __release_path | default(omit) }}"
          register: __drill_release

        - name: Check the site's inventory and release
          ansible.builtin.assert:
            that: __drill_obstacles | length == 0
            fail_msg: "{{ __drill_obstacles | join(' ') }}"
            quiet: true
          vars:
            __drill_loses_power: "{{ __drill_needs_power and __drill_status.active == __site.name }}"
            __drill_powerless: >-
              {{ __drill_hosts | zip(__drill_commands) | rejectattr('1.off', 'defined') | map('first')
                 + __drill_hosts | zip(__drill_commands) | rejectattr('1.on', 'defined') | map('first') }}
            __drill_obstacles: "{{ __drill_checks | selectattr('found') | map(attribute='text') }}"
            __drill_checks:
              - {found: "{{ __drill_release.refusal }}", text: "{{ __drill_release.refusal }}"}
              - found: "{{ not drill_allowed | bool }}"
                text: "{{ __site.name }} does not allow drills; set mail_drills_allowed to true in its inventory."
              - found: "{{ __drill_loses_power and __drill_powerless | length > 0 }}"
                text: >-
                  Found no mail_power_commands with the keys off and on for
                  {{ __drill_powerless | unique | join(', ') }}, expected them for all hosts of {{ __site.name }}; set
                  them in its inventory.
              - found: "{{ __drill_loses_power and drill_prober in __drill_hosts }}"
                text: "{{ drill_prober }} would lose its power too; name a host outside with -e ledger_from=HOST."

        - name: Check that no other operation holds the cluster lock
          ansible.builtin.import_tasks: tasks/lock.yml
          vars:
            lock_operation: the check before a site drill

        - name: Release the cluster lock
          ansible.builtin.import_tasks: tasks/unlock.yml

    - name: Give the result to the drill
      ansible.builtin.copy:
        content: "{{ (__drill_times if __drill_read is skipped else __drill_state) | to_json }}\n"
        dest: "{{ __drill_output }}"
        mode: '0644'
      vars:
        __drill_times: >-
          {{ dict(['time', 'end'] | zip(__drill_power.stdout_lines | map('float')))
             if drill_part == 'power-off' else {} }}
        __drill_nodes: "{{ ansible_play_hosts | map('extract', hostvars) }}"
        __drill_state:
          nodes: >-
            {{ dict(ansible_play_hosts
                    | zip(__drill_nodes | map(attribute='__drill_read.stdout') | map('from_json'))) }}
          releases: "{{ __drill_nodes | map(attribute='__drill_release.found.version', default='') | select | unique }}"
      delegate_to: localhost
      run_once: true
      when: __drill_output is defined

- name: Publish the result of the drill
  hosts: "{{ 'monitors' if drill_part | default('') == 'publish' else '!all' }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Send the metrics to the monitors
      ansible.builtin.include_tasks: tasks/publish-metrics.yml
      vars:
        __publish_name: site-drill
        __publish_lines: "{{ __drill_metrics }}"
      when: __monitored
