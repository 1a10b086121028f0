# Writes the domains, accounts and aliases of the inventory into the directory, in one transaction: all of them or none.
# Entries that the inventory does not list stay as they are; an entry with `state: absent` is removed.
#
# An account that gets another seat, address or mailbox, is disabled or removed is paused while it changes: its sessions end on all mailservers, and
# deliveries are put off, for some seconds. So no two nodes write to a mailbox. A pause ends by itself within two minutes, even if this run dies; then
# run it again.
# A password reset closes the account's sessions without a pause. The directory remembers which mail servers still have to do that.
#   -e accounts_without=mail3        this mailserver is switched off, so nobody is logged in there
#   -e reset_password=ADDRESS,...    generate new passwords for these accounts
#   -e reason=... -e person=NAME     for the audit trail of the archive
#
# For an account without password and password_hash a password is generated once and saved in mail_secrets_dir/accounts/ADDRESS, unless it has
# one from an import or from LDAP. A password that its user has changed stays until the one in the inventory, or in that file, changes.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml
  vars:
    # A running mail server outside the limit would pass as switched off.
    __limit_hosts: "{{ ['localhost'] + (groups['mailservers'] if accounts_without | default('') else []) }}"

- name: Refuse to run over a newer format
  ansible.builtin.import_playbook: check-release.yml

- name: Find a database node to work from
  hosts: databases
  gather_facts: false
  tasks:
    - name: Check which databases can be reached
      ansible.builtin.ping:
      ignore_unreachable: true
      register: __accounts_ping

    - name: Read which site is active
      ansible.builtin.include_role:
        name: site_agent
        tasks_from: state
      when: __two_sites and __accounts_ping.ping is defined

- name: Update the directory
  hosts: localhost
  gather_facts: false
  module_defaults: &restoring
    # A restore names every field, but must not take imported ones over for the inventory.
    mail.ha.mail_directory:
      partial: "{{ __restore_lists is defined }}"
  vars: &accounts
    __accounts_nodes: >-
      {{ groups['databases'] | map('extract', hostvars) | selectattr('__accounts_ping.ping', 'defined')
         | map(attribute='inventory_hostname') | list }}
    __accounts_wanted: "{{ mail_accounts | default([]) | mail.ha.canonical }}"
    # Password files, for accounts that have no password in the inventory and are not being removed. Check mode creates no files, it
    # reads those that exist.
    __accounts_place: "{{ mail_secrets_dir }}/accounts/"
    __accounts_old_names: "{{ __accounts_wanted | map(attribute='renamed_from', default='') | select | list }}"
    __accounts_names: "{{ (__accounts_wanted | map(attribute='address') | list) + __accounts_old_names }}"
    __accounts_present: "{{ __accounts_names | map('regex_replace', '^', __accounts_place) | select('file') | map('basename') | list }}"
    __accounts_files: >-
      {{ __accounts_wanted | mail.ha.password_files(__accounts_present, make=not ansible_check_mode,
                                                    exempt=__accounts_exempt + (__accounts_generated if ansible_check_mode else [])) }}
    __accounts_paths: "{{ __accounts_files.values() | map('regex_replace', '^', __accounts_place) | list }}"
    __accounts_passwords: "{{ dict(__accounts_files | zip(query('mail.ha.secret', *__accounts_paths, length=24) if __accounts_paths else [])) }}"
    __accounts_complete: "{{ __accounts_wanted | mail.ha.with_passwords(__accounts_passwords, placeholder='made in the real run', exempt=__accounts_exempt) }}"
    __accounts_exempt: "{{ __accounts_compared.exempt }}"
    __accounts_generated: "{{ __accounts_compared.generated }}"
    __accounts_off: "{{ [accounts_without | default('')] | flatten | map('split', ',') | flatten | map('trim') | select | list }}"
    __accounts_far: "{{ __far_site.mailservers | default({}) | list }}"
    # What role directory writes.
    __directory_node: "{{ __accounts_nodes | first }}"
    __accounts_modes: "{{ __accounts_nodes | map('extract', hostvars, '__site_mode') | list if __two_sites else ['active'] }}"
    # A site that is not active writes to the one that is.
    __accounts_hosts: "{{ directory_hosts if 'active' in __accounts_modes else __far_databases | map(attribute='fqdn') | list }}"
    __directory_writer:
      hosts: "{{ __accounts_hosts }}"
      port: "{{ directory_port }}"
      password: "{{ directory_writer_password }}"
      person: "{{ person | default('', true) or __audit_person }}"
      reason: "{{ reason | default('') }}"
    __directory_domains: "{{ mail_domains | default([]) | mail.ha.only_keys('name', 'catch_all', 'alias_of', 'enabled', 'state') }}"
    __directory_replicated: "{{ __replicated }}"
    __directory_aliases: "{{ mail_aliases | default([]) }}"
  tasks:
    - name: Check the lists of domains, accounts and aliases
      ansible.builtin.assert:
        that: __accounts_errors | length == 0
        quiet: true
        fail_msg: "{{ __accounts_errors | join('\n') }}"
      vars:
        __accounts_errors: >-
          {{ {'domains': mail_domains | default([]), 'accounts': __accounts_wanted, 'aliases': mail_aliases | default([])}
             | mail.ha.directory_errors(mail_seats | map(attribute='name') | list) }}

    - name: Check that at least one database can be reached
      ansible.builtin.assert:
        that: __accounts_nodes | length > 0
        quiet: true
        fail_msg: "None of {{ groups['databases'] | join(', ') }} can be reached by ssh; account changes need one of them."

    - name: Compare the password files with the directory
      mail.ha.mail_password_files:
        <<: &files
          connection: "{{ __directory_writer }}"
          path: "{{ __accounts_place }}"
          accounts: >-
            {{ __accounts_wanted | selectattr('address', 'in', __accounts_wanted | mail.ha.password_files([]))
               | mail.ha.only_keys('address', 'renamed_from') }}
          encrypted: "{{ mail_secrets_encrypted | default(false) | bool }}"
        reset: "{{ [reset_password | default('')] | flatten | map('split', ',') | flatten | map('trim') | select | list }}"
        removed: "{{ __accounts_wanted | selectattr('state', 'defined') | selectattr('state', 'equalto', 'absent') | map(attribute='address') | list }}"
      register: __accounts_compared
      delegate_to: "{{ __directory_node }}"

    - name: Write the changes, unless they require ending sessions
      ansible.builtin.include_role:
        name: directory
        tasks_from: accounts
      vars:
        __directory_accounts: "{{ __accounts_complete }}"
        __directory_pause: ""

    - name: Check that no change needs the mail servers of the other site
      ansible.builtin.assert:
        that: __directory_written.waiting | length == 0
        quiet: true
        fail_msg: >-
          The changes of {{ __directory_written.disturbed | map(attribute='address') | join(', ') }} have to end sessions at the
          active site. Run this with the inventory of {{ __far_site.name }}; nothing was changed.
      when: "'active' not in __accounts_modes"

# No mailserver is asked, unless changes wait for a pause or sessions have to be closed.
- name: Find the mail servers that may have sessions of these accounts
  hosts: mailservers
  gather_facts: false
  tasks:
    - name: Check which mail servers can be reached
      ansible.builtin.ping:
      ignore_unreachable: true
      register: __accounts_reached
      when: hostvars['localhost'].__directory_written.waiting | length > 0

    # Where each mailbox lies on two mailservers, another seat may mean other ones.
    - name: Pre-sync the mailboxes that move, before ending any session
      ansible.builtin.include_role:
        name: replicator
        tasks_from: take
      vars: &bring
        __replicator_about: "{{ {'store': replicator_mail_path, 'accounts': hostvars['localhost'].__directory_written.disturbed} | to_json }}"
      when: __replicated and __accounts_reached.ping is defined

- name: Pause the accounts that change
  hosts: localhost
  gather_facts: false
  vars:
    <<: *accounts
    __accounts_awake: >-
      {{ groups['mailservers'] | map('extract', hostvars) | selectattr('__accounts_reached.ping', 'defined') | map(attribute='inventory_hostname') | list }}
    __accounts_silent: "{{ groups['mailservers'] | difference(__accounts_awake + __accounts_off) }}"
    __accounts_wrong: "{{ __accounts_off | difference(__accounts_far) | difference(groups['mailservers'] | difference(__accounts_awake)) }}"
  tasks:
    - name: Pause the affected accounts
      when: __directory_written.waiting | length > 0
      block:
        - name: Check that the nodes declared switched off are unreachable mail servers
          ansible.builtin.assert:
            that: __accounts_wrong | length == 0
            quiet: true
            fail_msg: >-
              accounts_without: found {{ __accounts_wrong | join(', ') }}, expected mailservers that are switched off. Correct it; nothing was changed.

        - name: Check that all other mail servers answer
          ansible.builtin.assert:
            that: __accounts_silent | length == 0
            quiet: true
            fail_msg: >-
              {{ __accounts_silent | join(', ') }} cannot be reached by ssh, and
              {{ __directory_written.disturbed | map(attribute='address') | join(', ') }} would stay logged in there; nothing was changed.
              Run this again when that is fixed, or, if it is switched off, with
              -e accounts_without={{ __accounts_silent | join(',') }}

        # Another run may have paused them, or one that died within the last two minutes.
        - name: Block access to the affected mailboxes
          mail.ha.mail_pause:
            connection: "{{ __directory_writer }}"
            name: "{{ now(utc=true, fmt='accounts.yml of %Y-%m-%d %H:%M:%S.%f') }}"
            accounts: "{{ __directory_written.disturbed | map(attribute='address') | list }}"
          delegate_to: "{{ __directory_node }}"
          register: __accounts_pause
          until: __accounts_pause is success
          retries: 13
          delay: 10

- name: End the sessions of the paused accounts
  hosts: mailservers
  gather_facts: false
  tasks:
    - name: End the sessions of the accounts that change
      ansible.builtin.command:
        argv: [/usr/local/lib/ha-mail/end-sessions, before]
        stdin: &about >-
          {{ {'store': __mail_places, 'seats': cluster_gate_seats, 'accounts': hostvars['localhost'].__directory_written.disturbed} | to_json }}
      ignore_unreachable: true
      register: __accounts_ended
      changed_when: false
      failed_when: false # the next play judges all of them together
      when: hostvars['localhost'].__accounts_pause.name is defined

    - name: Finish syncing the mailboxes to their new mail servers
      ansible.builtin.include_role:
        name: replicator
        tasks_from: take
      vars: *bring
      when: __replicated and __accounts_ended.rc | default(1) == 0

- name: Change the accounts that are paused
  hosts: localhost
  gather_facts: false
  module_defaults: *restoring
  vars: &changing
    <<: *accounts
    __accounts_busy: >-
      {{ groups['mailservers'] | difference([accounts_without | default('')] | flatten | map('split', ',') | flatten)
         | difference(groups['mailservers'] | map('extract', hostvars) | selectattr('__accounts_ended.rc', 'defined')
                      | selectattr('__accounts_ended.rc', 'equalto', 0) | rejectattr('inventory_hostname', 'in', __accounts_without_mail)
                      | map(attribute='inventory_hostname')) }}
    __accounts_without_mail: >-
      {{ groups['mailservers'] | map('extract', hostvars) | selectattr('__replicator_taken.rc', 'defined')
         | rejectattr('__replicator_taken.rc', 'equalto', 0) | map(attribute='inventory_hostname') | list }}
    __accounts_why: >-
      {% for host in __accounts_busy %}{{ host }}: {{ hostvars[host].__accounts_ended.stderr | default('', true)
      or hostvars[host].__replicator_taken.stderr | default('', true)
      or hostvars[host].__accounts_ended.msg | default('no answer', true) }} {% endfor %}
  tasks:
    - name: Change the paused accounts
      when: __accounts_pause.name is defined
      block:
        - name: Allow logins again if a mailbox is still in use
          mail.ha.mail_pause: &resume
            connection: "{{ __directory_writer }}"
            name: "{{ __accounts_pause.name }}"
            state: absent
          delegate_to: "{{ __directory_node }}"
          when: __accounts_busy | length > 0

        - name: Check that the affected mailboxes are not in use
          ansible.builtin.assert:
            that: __accounts_busy | length == 0
            quiet: true
            fail_msg: "{{ __accounts_why }}Nothing was changed, and all users can log in again. Fix that, then run this again."

        - name: Give saved passwords the new addresses of renamed accounts
          ansible.builtin.command:
            argv: [mv, --no-clobber, "{{ __accounts_place ~ item.address }}", "{{ __accounts_place ~ item.new_address }}"]
            removes: "{{ __accounts_place ~ item.address }}"
            creates: "{{ __accounts_place ~ item.new_address }}"
          loop: "{{ __directory_written.disturbed }}"
          loop_control:
            label: "{{ item.new_address }}"
          when: item.address != item.new_address

        - name: Write the changes
          ansible.builtin.include_role:
            name: directory
            tasks_from: accounts
          vars:
            __directory_accounts: "{{ __accounts_complete | mail.ha.passwords_only_for(__directory_written.waiting) }}"
            __directory_pause: "{{ __accounts_pause.name }}"

- name: Propagate the changes to all mail servers
  hosts: mailservers
  gather_facts: false
  tasks:
    - name: Wait until this mail server knows of the changes
      ansible.builtin.command:
        argv: [/usr/local/lib/ha-mail/end-sessions, after]
        stdin: *about
      ignore_unreachable: true
      register: __accounts_ended
      changed_when: false
      failed_when: false # the next play judges all of them together
      when: hostvars['localhost'].__accounts_pause.name is defined

    - name: Retire the local copies of mailboxes that moved to other mail servers
      ansible.builtin.include_role:
        name: replicator
        tasks_from: leave
      vars: *bring
      when: __replicated and __accounts_ended.rc | default(1) == 0

- name: Allow logins again
  hosts: localhost
  gather_facts: false
  vars: *changing
  tasks:
    - name: Check that all mail servers know of the changes
      ansible.builtin.assert:
        that: __accounts_pause.name is not defined or __accounts_busy | length == 0
        quiet: true
        fail_msg: >-
          {{ __accounts_why }}The changes are made, and the pause of {{ __directory_written.disturbed | map(attribute='address') | join(', ') }} ends within two
          minutes. Fix that first, because two mail servers may write to one mailbox afterwards.

    - name: End the pause
      mail.ha.mail_pause: *resume
      delegate_to: "{{ __directory_node }}"
      when: __accounts_pause.name is defined

    # Or the next owner of the address would get the old password.
    - name: Remove the password files of accounts that were removed
      ansible.builtin.file:
        path: "{{ __accounts_place ~ item.address }}"
        state: absent
      loop: "{{ __accounts_wanted | selectattr('state', 'defined') | selectattr('state', 'equalto', 'absent') | list }}"
      loop_control:
        label: "{{ item.address }}"

    - name: Record which password files are in effect
      mail.ha.mail_password_files:
        <<: *files
        removed: >-
          {{ __directory_written.disturbed | map(attribute='address') | difference(__directory_written.disturbed | map(attribute='new_address')) }}
        record_only: true
      delegate_to: "{{ __directory_node }}"
      when: __directory_written is changed and not ansible_check_mode

    - name: Show which passwords are new
      ansible.builtin.import_tasks: tasks/show-new-passwords.yml

    # Also those that an interrupted run or a single module has left.
    - name: Find the accounts whose sessions must be closed
      mail.ha.mail_revocations:
        connection: "{{ __directory_writer }}"
        nodes: "{{ groups['mailservers'] + __accounts_far }}"
      delegate_to: "{{ __directory_node }}"
      register: __accounts_revoked
      changed_when: ansible_check_mode and __accounts_revoked.pending | default([]) | length > 0

- name: Close the sessions of revoked logins
  hosts: mailservers
  gather_facts: false
  tasks:
    - name: Close IMAP, POP3, ManageSieve and submission sessions
      ansible.builtin.command:
        argv: [/usr/local/lib/ha-mail/end-sessions, revoke]
        stdin: >-
          {{ {'revocations': __accounts_due, 'position': hostvars['localhost'].__accounts_revoked.position,
              'store': __mail_places, 'ports': __accounts_ports} | to_json }}
      vars:
        __accounts_due: "{{ hostvars['localhost'].__accounts_revoked.pending | selectattr('nodes', 'contains', inventory_hostname) | list }}"
        __accounts_ports: >-
          {{ postfix_services | selectattr('protocol', 'equalto', 'submission') | map(attribute='name')
             | map('regex_replace', '^', 'proxied_') | map('extract', postfix_ports) | list }}
      ignore_unreachable: true
      register: __accounts_closed
      changed_when: false
      failed_when: false # the next play judges all of them together
      when: not ansible_check_mode and __accounts_due | length > 0

- name: Check that the sessions are closed everywhere
  hosts: localhost
  gather_facts: false
  vars: *accounts
  tasks:
    - name: Finish the revocations
      ansible.builtin.include_tasks: tasks/finish-revocations.yml
      when: not ansible_check_mode and __accounts_revoked.pending | length > 0
