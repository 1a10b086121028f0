# Internal: for rotate-secrets.yml, at one site, after all nodes of both sites have had the present phase.
- name: Close the database to old passwords
  hosts: databases
  gather_facts: false
  any_errors_fatal: true
  vars:
    __rotate_logins: >-
      {{ {'postgresql_superuser': 'postgres', 'postgresql_replication': 'replicator', 'postgresql_rewind': 'rewind',
          'directory_writer': 'mail_writer'} | dict2items | selectattr('key', 'in', __rotation_switched)
         | map(attribute='value') | list + (['mail_reader'] if __rotate_reader_retired else []) }}
    __rotate_reader_retired: "{{ __rotation.directory_reader | default('') == 'retired' }}"
  tasks:
    # A session outlives its password. One node at a time, so that lookups go to the others.
    - name: End the sessions that may have used one
      ansible.builtin.command:
        argv: &psql [psql, -XAtUpostgres, --set=ON_ERROR_STOP=1, --host=/run/postgresql, "--port={{ directory_port }}"]
        stdin: >-
          SELECT pg_terminate_backend(pid) FROM pg_stat_activity
          WHERE client_addr IS NOT NULL AND usename = ANY ('{{ '{' ~ __rotate_logins | join(',') ~ '}' }}')
          {{ "OR usename = 'mail_reader_spare'" if __rotate_reader_retired else '' }};
      changed_when: true
      throttle: 1
      when: __rotate_logins | length > 0

    # No health check uses two of them.
    - name: Log in with the new passwords of PostgreSQL
      ansible.builtin.shell:
        cmd: IFS= read -r PGPASSWORD && export PGPASSWORD && psql -Xwc '\q' {{ __rotate_target | quote }}
        stdin: "{{ lookup('ansible.builtin.vars', 'postgresql_' ~ item ~ '_password') }}"
      loop: "{{ postgresql_changed_passwords }}"
      vars:
        __rotate_target: >-
          host=127.0.0.1 port={{ directory_port }} sslmode=require connect_timeout=10
          {{ {'superuser': 'user=postgres dbname=mail', 'rewind': 'user=rewind dbname=postgres',
              'replication': 'user=replicator replication=true'}[item] }}
      register: __rotate_login
      until: __rotate_login is success
      retries: 5
      changed_when: false
      no_log: true

    - name: Drop the spare login
      ansible.builtin.command:
        argv: *psql
        stdin: DO 'BEGIN IF NOT pg_is_in_recovery() THEN DROP ROLE IF EXISTS mail_reader_spare; END IF; END';
      changed_when: true
      when: __rotate_reader_retired

    - name: Change the probe accounts of a site without monitoring
      ansible.builtin.include_role: {name: prober, tasks_from: reconcile}
      vars:
        __prober_account_password: "{{ __rollout_password }}"
      when:
        - "'directory_writer' in __rotation_switched and not __monitored"
        - inventory_hostname == ansible_play_hosts[0]

- name: Members of the witness's etcd, whose restart waits while another one is down
  hosts: databases{{ ':witnesses' if 'witnesses' in groups else '' }}
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the members
      when: __witnessed and 'ca' in __rotation and inventory_hostname in __witness_members | map(attribute='name')
      block:
        - name: Find out whether the member has read the trusted CAs
          mail.ha.unit_outdated_info:
            unit: ha-mail-witness.service
            files: [/etc/ha-mail/tls/nodes-ca.crt]
            since: start
          register: __rotate_member

        - name: Wait for its restart
          mail.ha.secret_rotation:
            state: held
            secrets: [ca]
            first: true
            reason: The witness's etcd has not been restarted on {{ inventory_hostname }}. All three members must be up.
          throttle: 1
          when: __rotate_member.files | length > 0

- name: Backups and the archive
  hosts: backups:!mailservers:!databases
  gather_facts: false
  any_errors_fatal: true
  vars:
    __rotate_checksum: "{{ (backup_archive_key | hash('sha256'))[:12] }}"
    # If the site burns down, that copy is all that opens a remote repository.
    __rotate_key_is_kept: >-
      {{ not (backup_key_kept or backup_places) or backup_key_kept | string == __rotate_checksum }}
    __rotate_backup_phase: "{{ __rotation.backup_archive | default('') }}"
  tasks:
    - name: Add the next password to the repositories, or remove the previous one
      ansible.builtin.command:
        cmd: /usr/local/lib/ha-mail/backup-check-key --{{ 'add' if __rotate_backup_phase == 'prepared' else 'remove' }}
        stdin: >-
          {{ lookup('mail.ha.secret', mail_secrets_dir ~ '/backup_archive.'
                                      ~ ('next' if __rotate_backup_phase == 'prepared' else 'previous'), make=false) }}
      register: __rotate_backup
      changed_when: __rotate_backup.stdout != ''
      failed_when: false # it holds this secret, and the others go on
      no_log: true
      when: __rotate_backup_phase == 'prepared' or __rotate_backup_phase == 'switched' and __rotate_key_is_kept

    - name: Wait for the repositories, or for the off-site copy of the password
      mail.ha.secret_rotation:
        state: held
        secrets: [backup_archive]
        reason: >-
          {{ inventory_hostname ~ ': ' ~ __rotate_backup.stderr | default('the program did not run.')
             if __rotate_backup is not skipped
             else 'The old password still works. Store a copy of the new backup_archive off site, and write what'
                  ~ ' `printf %s "$(cat COPY)" | sha256sum | cut -c-12` prints there into mail_backups.key_kept.' }}
      throttle: 1
      when: __rotate_backup_phase in ['prepared', 'switched'] and __rotate_backup.rc | default(1) != 0

    - name: Check that the second copy of the archive accepts the next key, and then that it refuses the previous one
      when: __is_archive_host and __rotate_phase in ['prepared', 'switched'] and ':' in __rotate_copy
      vars:
        __rotate_phase: "{{ __rotation.archive | default('') }}"
        __rotate_copy: "{{ archive_second_copy.location | default('') }}"
      block:
        - name: Log in at the second copy
          ansible.builtin.command:
            cmd: /usr/local/lib/ha-mail/archive try-secret
            stdin: >-
              {{ lookup('mail.ha.secret', mail_secrets_dir ~ '/archive.'
                                          ~ ('next' if __rotate_phase == 'prepared' else 'previous'), make=false) }}
          register: __rotate_archive
          changed_when: false
          failed_when: false
          no_log: true

        - name: Wait for the second copy
          mail.ha.secret_rotation:
            state: held
            secrets: [archive]
            reason: >-
              {{ __rotate_archive.stderr | default('', true)
                 or 'Remove the old key from authorized_keys of ' ~ __rotate_copy
                    ~ '. "archive ssh-key" prints the new one.' }}
          when: >-
            __rotate_archive.rc | default(1) != 0 if __rotate_phase == 'prepared'
            else 'Permission denied (' not in __rotate_archive.stderr | default('')

- name: Public certificates
  hosts: loadbalancers:mailservers
  gather_facts: false
  any_errors_fatal: true
  tasks:
    # The CA remembers its validations for weeks, so the old key could still order certificates.
    - name: Deactivate the old ACME account
      community.crypto.acme_account:
        account_key_content: >-
          {{ lookup('mail.ha.secret', mail_secrets_dir ~ '/acme/account.key.previous', make=false) }}
        acme_directory: "{{ acme_directory }}"
        acme_version: 2
        state: absent
      register: __rotate_account
      ignore_errors: true # noqa: ignore-errors (it holds this secret, and the others go on)
      run_once: true
      when: __acme and 'acme_account' in __rotation_switched

    - name: Wait for the CA
      mail.ha.secret_rotation:
        state: held
        secrets: [acme_account]
        reason: "The old account could not be deactivated: {{ __rotate_account.msg | default('') }}"
      run_once: true
      when: __rotate_account is failed

    # Each node serves its old certificate until the order for a new key succeeds.
    - name: Order web certificates for new keys
      ansible.builtin.shell: |
        cd /var/lib/ha-mail-acme || exit
        if [ "$(cat web-keys-rotated 2>/dev/null)" != {{ __rotation_state.web_keys.since | int }} ]; then
          rm -f web/*/key.pem && echo {{ __rotation_state.web_keys.since | int }} >web-keys-rotated || exit
        fi
        /usr/local/lib/ha-mail/acme renew
        for served in /etc/ha-mail/tls/web/*.pem; do
          key=web/$(basename "$served" .pem)/key.pem
          [ ! -e "$key" ] || grep -qF -- "$(sed -n 3p "$key")" "$served" || exit 3
        done
      register: __rotate_web
      changed_when: true
      failed_when: __rotate_web.rc not in [0, 3]
      when: __acme and __is_loadbalancer and 'web_keys' in __rotation_switched

    - name: Find out whether the new service key is served
      ansible.builtin.command: cmp -s /etc/ha-mail/tls/acme.key /etc/ha-mail/tls/service.key
      register: __rotate_service
      changed_when: false
      failed_when: false
      when: __acme_service and __is_mailserver and 'service_key' in __rotation_switched

    - name: Wait for outstanding orders
      mail.ha.secret_rotation:
        state: held
        secrets: ["{{ item }}"]
        first: true
        reason: >-
          {{ inventory_hostname }} has no certificate for the new key yet; see "journalctl -u ha-mail-acme" there.{{
          ' Remove no TLSA record meanwhile.' if item == 'service_key' else '' }}
      loop: >-
        {{ (['web_keys'] if __rotate_web.rc | default(0) else [])
           + (['service_key'] if __rotate_service.rc | default(0) else []) }}
      throttle: 1

- name: DNS, mail clients and bounces
  hosts: mailservers[0]
  gather_facts: false
  any_errors_fatal: true
  vars:
    __rotate_advice:
      dkim:
        planned: Publish the first DKIM key, as mail.ha.show_dns prints it, at
        prepared: Replace the DKIM records with those that mail.ha.show_dns prints, only at
        switched: >-
          Mail is signed with the new key. In a week, when no mail with the old signature is under way, or now if the
          key was stolen, replace the DKIM records with those that mail.ha.show_dns prints, at
      service_key:
        prepared: Add the TLSA records that mail.ha.show_dns prints, at
        switched: Publish only the TLSA records that mail.ha.show_dns prints, at
  tasks:
    - name: Look up the DKIM and TLSA records
      mail.ha.dns_keys_info:
        site: "{{ __dns_site }}"
        phases: "{{ __rotation }}"
        first_selector: "{{ rspamd_dkim_selectors | first }}"
        nameservers: "{{ dns_check_nameservers | default([]) }}"
      register: __rotate_dns
      when: __internet and ('dkim' in __rotation or 'service_key' in __rotation)

    - name: Wait for DNS
      mail.ha.secret_rotation:
        state: held
        secrets: ["{{ item.key }}"]
        reason: >-
          {{ __rotate_advice[item.key][__rotation[item.key]] | default('Repair DNS for') }}:
          {{ item.value | join(', ') }}.
      loop: "{{ __rotate_dns.outdated | default({}) | dict2items | selectattr('value') }}"

    - name: Wait until other resolvers have the TLSA records too
      mail.ha.secret_rotation:
        state: held
        secrets: [service_key]
        reason: Senders may still have TLSA records without the new key.
        seconds: "{{ __rotate_dns.tlsa_seconds }}"
      when:
        - __rotation.service_key | default('') == 'prepared'
        - __rotate_dns.outdated.service_key | default([0]) == []

    - name: Wait for bounces to old SRS addresses
      mail.ha.secret_rotation:
        state: held
        secrets: [srs]
        reason: Old return addresses still work, for bounces of earlier forwards. -e urgent=true refuses them now.
        seconds: "{{ 7 * 86400 }}"
      when: __internet and 'srs' in __rotation_switched and not urgent | default(false) | bool

    - name: Wait for the mail clients that trust the internal CA
      mail.ha.secret_rotation:
        state: held
        secrets: [ca]
        reason: >-
          Import {{ certificates_authority_dir }}/ca.crt.next into all mail clients, beside the present CA. Then add
          -e clients_trust_ca=true.
      when:
        - __rotation.ca | default('') == 'prepared'
        - not (__certificates_external or clients_trust_ca | default(false) | bool)
