# A database node that is not hit commits at every database, again and again, and notes the times. The writer also ends by itself.
- name: Create a directory for the writer
  ansible.builtin.file:
    path: /run/ha-mail-drill
    state: directory
    mode: '0700'
  delegate_to: "{{ __drill_writer }}"

- name: Copy the writer
  ansible.builtin.copy:
    src: directory-writer
    dest: /run/ha-mail-drill/directory-writer
    mode: '0755'
  delegate_to: "{{ __drill_writer }}"

- name: Write its password file
  ansible.builtin.template:
    src: pgpass.j2
    dest: /run/ha-mail-drill/pgpass
    mode: '0600'
  no_log: true
  delegate_to: "{{ __drill_writer }}"

# The writer of a drill that was killed may still run, on this database or on another one.
- name: Stop the writer of an earlier drill
  ansible.builtin.systemd_service:
    name: ha-mail-drill-writer.service
    state: stopped
  delegate_to: "{{ item.name }}"
  loop: "{{ drill_databases }}"
  loop_control:
    label: "{{ item.name }}"
  register: __drill_stopped
  failed_when: __drill_stopped is failed and 'Could not find' not in __drill_stopped.msg

# Each run stands for a single failure. The program is missing on nodes of an older release.
- name: Allow a fast failover of the database soon after that of the last run
  ansible.builtin.command:
    cmd: /usr/local/lib/ha-mail/patroni-fence rearm
    removes: /etc/patroni/ha-mail-fence.json
  delegate_to: "{{ __drill_writer }}"
  register: __drill_rearm
  changed_when: __drill_rearm.stdout == 'rearmed'

- name: Start the writer
  ansible.builtin.command:
    argv: >-
      {{ ['systemd-run', '--quiet', '--collect', '--unit=ha-mail-drill-writer', '--property=RuntimeMaxSec=' ~ (__drill_bound | int + drill_deadline | int),
          '--property=StandardOutput=truncate:/run/ha-mail-drill/writes', '--setenv=PGPASSFILE=/run/ha-mail-drill/pgpass',
          '/bin/bash', '/run/ha-mail-drill/directory-writer',
          'port=' ~ drill_directory_port ~ ' dbname=mail user=mail_writer connect_timeout=2 target_session_attrs=read-write sslmode=verify-full'
          ~ ' sslrootcert=' ~ drill_directory_ca_file] + drill_databases | map(attribute='fqdn') | list }}
  delegate_to: "{{ __drill_writer }}"
  changed_when: true
