- name: See what there is to upgrade
  mail.ha.node_upgrades_info:
    security: "{{ upgrade_security }}"
  register: __upgrade_found

# Where a run ended between this and the last task here, what it replaced belongs to the same upgrade.
- name: Read what an unfinished upgrade has replaced
  ansible.builtin.command: cat /etc/ha-mail/upgrade-unfinished
  register: __upgrade_unfinished
  changed_when: false
  failed_when: false

- name: Save the versions before, to go back to
  ansible.builtin.copy:
    content: "{{ (__upgrade_replaced + __upgrade_old) | join('\n') }}\n"
    dest: /etc/ha-mail/{{ item }}
    mode: '0644'
  loop: [packages-before-upgrade, upgrade-unfinished]
  when: __upgrade_old | length > 0
  vars:
    __upgrade_replaced: "{{ __upgrade_unfinished.stdout_lines }}"
    __upgrade_names: "{{ __upgrade_replaced | map('split', '=') | map('first') | list }}"
    __upgrade_fresh: "{{ __upgrade_found.packages | selectattr('old') | rejectattr('name', 'in', __upgrade_names) }}"
    __upgrade_old: "{{ __upgrade_fresh | map(attribute='name') | zip(__upgrade_fresh | map(attribute='old')) | map('join', '=') | list }}"

- name: Read which services run
  ansible.builtin.service_facts:
  register: __upgrade_services_before

- name: Read which ones ran before an unfinished upgrade
  ansible.builtin.command: cat /etc/ha-mail/services-before-upgrade
  register: __upgrade_ran_then
  changed_when: false
  failed_when: false

# Not one that somebody has disabled or removed since.
- name: Note which have to run afterwards
  ansible.builtin.set_fact:
    __upgrade_ran: >-
      {{ (__upgrade_enabled | selectattr('state', 'equalto', 'running') | list
          + __upgrade_enabled | selectattr('name', 'in', __upgrade_ran_then.stdout_lines | map('regex_replace', '$', '.service') | list) | list)
         | map(attribute='name') | map('regex_replace', '[.]service$', '') | unique | sort }}
  vars:
    __upgrade_enabled: >-
      {{ __upgrade_services_before.ansible_facts.services.values() | selectattr('status', 'defined') | selectattr('status', 'equalto', 'enabled') | list }}

- name: Save them for the next run, should this one stop
  ansible.builtin.copy:
    content: "{{ __upgrade_ran | join('\n') }}\n"
    dest: /etc/ha-mail/services-before-upgrade
    mode: '0644'
  when: __upgrade_found.packages | length > 0

- name: Upgrade and verify the packages
  block:
    - name: Upgrade the packages
      ansible.builtin.apt:
        name: "{{ __upgrade_found.packages | map(attribute='name') | list }}"
        state: latest # noqa: package-latest # it is what this is for
        install_recommends: false
        lock_timeout: 600
      when: __upgrade_found.packages | length > 0
  # Also after an error of apt, which a Dovecot that fails the canary at its restart can cause.
  always:
    # Only a mail server of a replicated store has one. It runs no test while the packages are those that have passed.
    - name: Run the canary for Dovecot's packages
      ansible.builtin.shell: |
        test -e /etc/ha-mail/dovecot-canary.json -a -e /usr/local/lib/ha-mail/current/bin/dovecot-canary || exit 0
        /usr/local/lib/ha-mail/dovecot-canary
      register: __upgrade_canary
      changed_when: false
      failed_when: false # the next task fails, and says why

    - name: Stop if they do not work with the replicator
      ansible.builtin.assert:
        that: __upgrade_canary.rc == 0
        fail_msg: >-
          {{ inventory_hostname }}: {{ __upgrade_canary.stderr_lines | default([]) | last | default('the canary has failed.') }}
          roles/upgrade/README.md has the command for a rollback.
        quiet: true
      when: not ansible_check_mode

- name: See which services run files that were replaced
  mail.ha.node_upgrades_info:
    security: "{{ upgrade_security }}"
  register: __upgrade_found

- name: Read which packages were replaced
  ansible.builtin.command: cat /etc/ha-mail/upgrade-unfinished
  register: __upgrade_replaced_now
  changed_when: false
  failed_when: false

- name: Reboot the node
  ansible.builtin.reboot:
    reboot_timeout: "{{ upgrade_reboot_timeout }}"
    msg: ha-mail reboots this machine after an upgrade
    # A container keeps its host's boot id, so the start time of its init counts too.
    boot_time_command: cat /proc/sys/kernel/random/boot_id && cut -d ' ' -f 22 /proc/1/stat
  when: upgrade_reboot == 'always' or upgrade_reboot == 'auto' and __upgrade_found.reboot | length > 0
  register: __upgrade_rebooted

# The copies of the mail and their healer are children of glusterd, and keep running when it restarts.
- name: End GlusterFS's processes, which glusterd starts again
  ansible.builtin.command: pkill --parent 1 --full '^/usr/sbin/glusterfs(d .*--brick-name| .*shd/)'
  changed_when: true
  failed_when: false
  when: __upgrade_rebooted is skipped and 'glusterd.service' in __upgrade_found.restart

# Sooner than the checks of the cluster, which leave copies the time that they need.
- name: Restart what runs files that were replaced, and check that all services run again
  vars:
    __upgrade_runs: >-
      {{ __upgrade_services_after.ansible_facts.services.values() | selectattr('state', 'equalto', 'running') | map(attribute='name')
         | map('regex_replace', '[.]service$', '') | list }}
    __upgrade_gone: "{{ __upgrade_ran | difference(__upgrade_runs) }}"
    # These read a package's data once, so no process shows that it is outdated.
    __upgrade_readers: {dns-root-data: unbound.service, ca-certificates: ha-mail-tls-policy.service}
    __upgrade_stale: >-
      {{ __upgrade_replaced_now.stdout_lines | map('split', '=') | map('first') | select('in', __upgrade_readers)
         | map('extract', __upgrade_readers) | select('in', __upgrade_services_before.ansible_facts.services.values()
           | selectattr('state', 'equalto', 'running') | map(attribute='name') | list) | list }}
  block:
    - name: Restart the services that run files that were replaced
      ansible.builtin.systemd_service:
        name: "{{ item }}"
        state: restarted
        daemon_reload: true
      loop: >-
        {{ (['glusterd.service', 'mail-store.service'] | select('in', __upgrade_found.restart) | list
            + __upgrade_found.restart + __upgrade_stale) | unique }}
      when: __upgrade_rebooted is skipped
      register: __upgrade_restarted
      # Of those that ran it is said below that they do not run again, and what to do.
      failed_when: __upgrade_restarted.failed | default(false) and item | regex_replace('[.]service$', '') not in __upgrade_ran

    - name: Read which services run now
      ansible.builtin.service_facts:
      register: __upgrade_services_after
      until: __upgrade_gone | length == 0
      retries: 20
      delay: 3
      failed_when: false # the next task fails, and says why

    - name: Compare
      ansible.builtin.assert:
        that: __upgrade_gone | length == 0
        fail_msg: >-
          {{ __upgrade_gone | join(' and ') }} ran on {{ inventory_hostname }} before the upgrade, expected the same now; its journal says why not. If the
          new package is at fault, go back to the old one: roles/upgrade/README.md has the command.
        quiet: true

- name: Note that the upgrade of this node is finished
  ansible.builtin.file:
    path: /etc/ha-mail/{{ item }}
    state: absent
  loop: [services-before-upgrade, upgrade-unfinished]
