# Part of a drill (roles/drill/tasks/member), started as a separate run: breaks and repairs one Linux firewall, with ssh and sudo only.
#   -e drill_firewall_member=fw1 -e drill_firewall_step=break -e drill_firewall_script=BASE64 -e drill_firewall_bound=SECONDS
#   -e drill_firewall_member=fw1 -e drill_firewall_step=mend -e drill_firewall_times=FILE    file for the times of fault and repair
- name: Check the arguments
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Check that a firewall and a step are given
      ansible.builtin.assert:
        that: drill_firewall_member | default('') in groups['firewalls'] | default([]) and drill_firewall_step | default('') in ['break', 'mend']
        fail_msg: >-
          found drill_firewall_member '{{ drill_firewall_member | default('') }}' and drill_firewall_step '{{ drill_firewall_step | default('') }}',
          expected a host of the group firewalls, and break or mend; run mail.ha.drill, which calls this.
        quiet: true

- name: Break or repair a firewall
  hosts: "{{ drill_firewall_member | default('nobody') }}"
  connection: ansible.builtin.ssh
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    # The repair is started first, so that it also happens if this run dies. It is a sleep, because each daemon-reload restarts a timer's time.
    - name: Start the delayed repair, then the fault
      ansible.builtin.raw: "sudo sh -ec {{ __drill_firewall_commands | quote }}"
      changed_when: true
      when: drill_firewall_step == 'break'
      vars:
        __drill_firewall_commands: |
          rm -rf /run/ha-mail-drill
          install -d -m 700 /run/ha-mail-drill
          echo {{ drill_firewall_script }} | base64 -d >/run/ha-mail-drill/fault.sh
          run="systemd-run --quiet --collect"
          $run --unit=ha-mail-drill-mend /bin/sh -c "sleep {{ drill_firewall_bound }}; exec /bin/bash /run/ha-mail-drill/fault.sh mend"
          $run --unit=ha-mail-drill-break --on-active=1 --timer-property=AccuracySec=10ms /bin/bash /run/ha-mail-drill/fault.sh break

    - name: Repair the firewall and read the times
      ansible.builtin.raw: "sudo sh -ec {{ __drill_firewall_commands | quote }}"
      register: __drill_firewall_mended
      changed_when: true
      failed_when: __drill_firewall_mended.rc != 0 or __drill_firewall_mended.stdout_lines | length != 2
      when: drill_firewall_step == 'mend'
      vars:
        __drill_firewall_commands: |
          # Output goes to a file, because a terminal mixes it with the two times that are read here.
          /bin/bash /run/ha-mail-drill/fault.sh mend >/run/ha-mail-drill/said 2>&1
          systemctl stop ha-mail-drill-mend.service >>/run/ha-mail-drill/said 2>&1 || :
          cat /run/ha-mail-drill/begun /run/ha-mail-drill/mended

    - name: Save the times of fault and repair
      ansible.builtin.copy:
        content: "{{ __drill_firewall_mended.stdout }}"
        dest: "{{ drill_firewall_times }}"
        mode: '0644'
      delegate_to: localhost
      when: drill_firewall_step == 'mend'

    # Last, because the steps before need these files if they have to be repeated. The next fault brings its own files.
    - name: Remove the drill's files and check that its rules are gone
      ansible.builtin.raw: "sudo sh -ec {{ __drill_firewall_commands | quote }}"
      changed_when: true
      when: drill_firewall_step == 'mend'
      vars:
        __drill_firewall_commands: |
          tables=$(nft list tables netdev)
          case $tables in *ha_mail_drill*) echo "the rules of the drill are still there: $tables" >&2; exit 1 ;; esac
          rm -rf /run/ha-mail-drill
