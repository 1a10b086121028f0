# Internal: what mail.ha.recover_quorum would do with the mail. It changes nothing, and needs no directory.
# Reads the fact __recovery_lost of localhost, and sets __recovery_mail there (filter mail.ha.mail_recovery).
- name: Read what the surviving mail servers have
  hosts: mailservers
  gather_facts: false
  tasks:
    - name: Read its copies of mailboxes and of queued mail
      mail.ha.surviving_copies_info:
        root: "{{ __replicator_root | default('') }}"
      register: __recovery_copies
      ignore_unreachable: true
      failed_when: false # becomes a refusal below
      when: inventory_hostname not in hostvars['localhost'].__recovery_lost

- name: Read what the backup hosts have
  hosts: backups:!mailservers:!databases
  gather_facts: false
  tasks:
    - name: List its backups
      ansible.builtin.command: runuser -u ha-mail-backup -- /usr/local/lib/ha-mail/backup show
      register: __recovery_backups
      changed_when: false
      check_mode: false
      ignore_unreachable: true
      failed_when: false # the plan does without this host, and says so
      when: inventory_hostname not in hostvars['localhost'].__recovery_lost

- name: Plan the recovery of the mail
  hosts: localhost
  gather_facts: false
  vars:
    __recovery_survivors: "{{ groups['mailservers'] | reject('in', __recovery_lost) | list }}"
    __recovery_reports: >-
      {{ dict(__recovery_survivors | zip(__recovery_survivors | map('extract', hostvars, '__recovery_copies'))) }}
    __recovery_unread: "{{ __recovery_reports | dict2items | rejectattr('value.seats', 'defined') | list }}"
    __recovery_backup_hosts: "{{ groups['backups'] | default([]) | select('in', __backups | map(attribute='name')) | list }}"
    __recovery_shown: >-
      {{ __recovery_backup_hosts | map('extract', hostvars) | selectattr('__recovery_backups.rc', 'defined')
         | selectattr('__recovery_backups.rc', 'eq', 0) | list }}
  tasks:
    - name: Check that all survivors could be read
      ansible.builtin.assert:
        that: __recovery_unread | length == 0
        fail_msg: >-
          {% for node in __recovery_unread %}{{ node.key }} cannot tell which mail it has: {{ node.value.msg }}
          {% endfor %}Nothing was changed.
        quiet: true

    - name: Decide which node serves each seat, and from which copy
      ansible.builtin.set_fact:
        __recovery_mail: "{{ __recovery_reports | mail.ha.mail_recovery(__recovery_site) }}"
      vars:
        __recovery_site:
          lost: "{{ groups['mailservers'] | select('in', __recovery_lost) | sort }}"
          is_shared: "{{ __moving or not __replicated }}"
          bricks: >-
            {{ mail_store_members[:3] | map(attribute='name') | list
               if not __replicated
                  and hostvars[groups['mailservers'][0]].mail_store_engine | default('glusterfs') == 'glusterfs' else [] }}
          is_archived: "{{ __archived }}"
          uncopied_seconds: "{{ __queue_uncopied | float if __queue_copied else none }}"
          backup_hosts: "{{ __recovery_backup_hosts }}"
          backups: >-
            {{ dict(__recovery_shown | map(attribute='inventory_hostname')
                    | zip(__recovery_shown | map(attribute='__recovery_backups.stdout') | map('from_json'))) }}
