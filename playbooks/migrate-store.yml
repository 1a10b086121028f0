# Moves the mailboxes from a store that all mailservers share to the disks of two mailservers each, some at a time, while mail flows. Before the first
# run: "From shared to replicated" in roles/mail_store/README.md.
#   ansible-playbook -i inventories/mysite playbooks/migrate-store.yml --check    # how many have moved, and how many have not
#   ansible-playbook -i inventories/mysite playbooks/migrate-store.yml
#   -e accounts=anna@example.org,ben@example.org    these only, to see how they do
#   -e at_once=50                                   accounts that wait together; the more mail they have, the longer
#   -e back=true                                    back to the shared store, at any time before the inventory says replicated
# Messages are copied while people work, and each copy is compared. What is left is copied while the account is paused: its sessions end, and mail for
# it waits. Run it again after anything that stopped it: it goes on from there.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml
  vars:
    __limit_hosts: "{{ ['localhost'] + groups['mailservers'] }}"

- name: 1. Check what is asked for
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Check that this is a single site
      ansible.builtin.assert:
        that: not __two_sites
        fail_msg: >-
          mail_sites: found two sites, expected none, because a second site needs the replicated store at both. Finish the
          migration before you add it; nothing was changed.
        quiet: true

    - name: Check that this site moves its mailboxes
      ansible.builtin.assert:
        that: __moving
        fail_msg: >-
          mail_store_next_path: found nothing, expected a directory on the mailservers' own disks. "From shared to replicated" in
          roles/mail_store/README.md says what comes first; nothing was changed.
        quiet: true

    - name: Check the number of accounts
      ansible.builtin.assert:
        that: at_once | default(50) | string is match('^[1-9][0-9]{0,2}$')
        fail_msg: "at_once: found '{{ at_once | default(50) }}', expected a number of accounts from 1 to 999; 50 for instance."
        quiet: true

- name: Refuse to run over a newer format
  ansible.builtin.import_playbook: check-release.yml

- name: Lock the cluster
  hosts: localhost:mailservers
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Take the cluster lock
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_operation: migrate-store.yml

- name: 2. Find a database node to work from
  hosts: databases
  gather_facts: false
  tasks:
    - name: Check which databases can be reached
      ansible.builtin.ping:
      ignore_unreachable: true
      register: __migrate_ping

- name: 3. Move the mailboxes
  hosts: mailservers
  gather_facts: false
  any_errors_fatal: true
  vars:
    __migrate_back: "{{ back | default(false) | bool }}"
    __migrate_goal: "{{ 'shared' if __migrate_back else 'own' }}"
    __migrate_left: "{{ 'own' if __migrate_back else 'shared' }}"
    __migrate_asked: "{{ [accounts | default('')] | flatten | map('split', ',') | flatten | map('trim') | map('lower') | select | list }}"
    __migrate_all: "{{ __migrate_places.stdout | from_json }}"
    # For a turn (tasks/migrate-mailboxes.yml).
    __migrate_databases: >-
      {{ groups['databases'] | map('extract', hostvars) | selectattr('__migrate_ping.ping', 'defined') | map(attribute='inventory_hostname') | list }}
    __migrate_writer: {hosts: "{{ directory_hosts }}", port: "{{ directory_port }}", password: "{{ directory_writer_password }}"}
    __migrate_pause: "migrate-store.yml, {{ __migrate_batch[0].address }} and others"
    __migrate_names: "{{ __migrate_batch | map(attribute='mailbox') | join('\n') }}"
    # What a removed account left has no owner who could have it open (mail.name_of_kept).
    __migrate_owned: "{{ __migrate_batch | rejectattr('address', 'search', '[.][.]') | list }}"
    __migrate_unknown: "{{ __migrate_asked | difference(__migrate_all | map(attribute='address')) }}"
    __migrate_waiting: >-
      {{ __migrate_all | selectattr('moved', 'equalto', __migrate_back)
         | selectattr('address', 'in' if __migrate_asked else 'ne', __migrate_asked or '') | list }}
    # Probe accounts move last and together, so that seats go unmeasured only once. Nothing else depends on the names.
    __migrate_probes: "{{ prober_seats | map('regex_replace', '$', '@' ~ prober_domain) | list }}"
    __migrate_users: "{{ __migrate_all | rejectattr('address', 'in', __migrate_probes) | list }}"
    __migrate_waiting_users: "{{ __migrate_waiting | rejectattr('address', 'in', __migrate_probes) | list }}"
    __migrate_batches: >-
      {{ __migrate_waiting_users | batch(at_once | default(50) | int) | list
         + [__migrate_waiting | selectattr('address', 'in', __migrate_probes) | list] | select | list }}
    __migrate_probers: "{{ groups['monitors'] if __monitored and __migrate_batch[0].address in __migrate_probes else [] }}"
  tasks:
    - name: Check that all mailservers take part
      ansible.builtin.assert:
        that: groups['mailservers'] | difference(ansible_play_hosts) | length == 0
        fail_msg: >-
          Found only {{ ansible_play_hosts | join(', ') }}, expected all mailservers, because each mailbox is copied to two of them.
          Run this when all can be reached; nothing was changed.
        quiet: true
      run_once: true

    - name: Check that at least one database can be reached
      ansible.builtin.assert:
        that: __migrate_databases | length > 0
        fail_msg: "None of {{ groups['databases'] | join(', ') }} can be reached by ssh, expected one of them to note what has moved; nothing was changed."
        quiet: true
      run_once: true

    - name: Ask where each mailbox is stored
      ansible.builtin.command: /usr/local/lib/ha-mail/migrate-mailboxes places
      register: __migrate_places
      changed_when: false
      check_mode: false
      run_once: true

    - name: Check the names of the accounts
      ansible.builtin.assert:
        that: __migrate_unknown | length == 0
        fail_msg: "accounts: found {{ __migrate_unknown | join(', ') }}, expected addresses of accounts, with commas between them; nothing was changed."
        quiet: true
      run_once: true

    - name: Say what there is to do
      mail.ha.show:
        text: >-
          {{ __migrate_users | selectattr('moved') | length }} of {{ __migrate_users | length }} mailboxes are on two mailservers each.
          {{ __migrate_waiting_users | length }} {{ 'go back to the store that all share' if __migrate_back else 'go there' }} now.
      run_once: true

    - name: Move them, some at a time
      ansible.builtin.include_tasks: tasks/migrate-mailboxes.yml
      loop: "{{ __migrate_batches }}"
      loop_control:
        loop_var: __migrate_batch
        index_var: __migrate_number
        label: "{{ __migrate_batch | length }} mailboxes from {{ __migrate_batch[0].address }} on"
      when: not ansible_check_mode

    - name: Ask again where each mailbox is stored
      ansible.builtin.command: /usr/local/lib/ha-mail/migrate-mailboxes places
      register: __migrate_places
      changed_when: false
      check_mode: false
      run_once: true

    - name: Say what comes next
      mail.ha.show:
        text: >-
          {{ ('All mailboxes are on the shared store. Take mail_store_next_path out of the inventory and run mail.ha.site.' if __migrate_back else
              'All mailboxes are on two mailservers each. Put mail_store_strategy: replicated and mail_store_path: ' ~ dovecot_next_mail_path
              ~ ' into the inventory, take mail_store_next_path out of it, and run mail.ha.site. Until then -e back=true rolls back.')
             if __migrate_all | rejectattr('moved', 'equalto', not __migrate_back) | length == 0
             else (__migrate_all | rejectattr('moved', 'equalto', not __migrate_back) | length ~ ' mailboxes are left. Run this again without accounts.') }}
      run_once: true
      when: not ansible_check_mode

- name: Unlock the cluster
  hosts: localhost:mailservers
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Release the cluster lock
      ansible.builtin.import_tasks: tasks/unlock.yml
