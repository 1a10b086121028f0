- name: Check that there are enough members to keep mail safe
  ansible.builtin.assert:
    that:
      - mail_store_address in mail_store_members | map(attribute='address')
      - __mail_store_kind != 'glusterfs' or mail_store_members | length >= 3
    fail_msg: >-
      mail_store_members has {{ mail_store_members | length }} nodes ({{ mail_store_members | map(attribute='address') | join(', ') }}) and
      mail_store_address is {{ mail_store_address }}. Engine glusterfs keeps three copies and needs at least 3 mailservers, this node among
      them: with 2 there is no majority, and after a cut both sides would write. Add a third mailserver (a small one will do), or mount the
      site's own shared file system and set mail_store_engine to mounted.
    quiet: true

- name: Check the times of the automatic client restart
  ansible.builtin.assert:
    that: mail_store_remedy_after | int >= 6 and mail_store_remedy_pause | int >= mail_store_remedy_after | int
    fail_msg: >-
      mail_store_remedy_after is {{ mail_store_remedy_after }} and mail_store_remedy_pause is {{ mail_store_remedy_pause }}, expected 6 seconds
      or more, and a pause that is not shorter; the defaults are 60 and 300.
    quiet: true

- name: Check the limits of the mail disk
  ansible.builtin.assert:
    that: mail_store_reserve_mb | int >= 8 and 0 <= mail_store_min_free_percent | int < 100
    fail_msg: >-
      mail_store_reserve_mb is {{ mail_store_reserve_mb }} and mail_store_min_free_percent is
      {{ mail_store_min_free_percent }}, expected 8 or more, and 0 to 99; the defaults are 128 and 10.
    quiet: true

- name: Read where this node currently stores its mailboxes
  ansible.builtin.command: cat /etc/ha-mail/mail-store.conf
  register: __mail_store_before
  # On a busy node Ansible can lose the output of a slow command, which would skip the checks below.
  until: __mail_store_before.rc != 0 or __mail_store_before.stdout | length > 0
  changed_when: false
  check_mode: false
  failed_when: false

# The mark is that of a copy of its own.
- name: Refuse to leave the mailboxes behind
  ansible.builtin.assert:
    that: __mail_store_before.rc != 0 or (__mail_store_before.stdout is search('(?m)^mark=')) == (__mail_store_kind == 'local')
    fail_msg: >-
      mail_store_strategy is {{ mail_store_strategy }}, and the mailboxes of this site are kept
      {{ 'on a store that the mailservers share' if __mail_store_kind == 'local' else 'on two mailservers each' }}, expected no change: they would not be found
      any more. Set it back.{{ ' "From shared to replicated" in roles/mail_store/README.md says how they move.' if __mail_store_kind == 'local' }}
    quiet: true
  when: __mail_store_next == ''

- name: Refuse to leave unmigrated mailboxes behind
  ansible.builtin.include_tasks: moved.yml
  when: __mail_store_next not in ['', mail_store_next_path]

- name: Keep the mailboxes off the root disk
  when: __mail_store_local_paths | length > 0
  block:
    - name: Look for a mail disk in /etc/fstab that is not mounted
      ansible.builtin.command:
        argv: [sh, -c, "{{ __mail_store_mount_check }}"]
        expand_argument_vars: false
      register: __mail_store_unmounted
      changed_when: false
      check_mode: false
      failed_when: __mail_store_unmounted.rc not in [0, 3]

    - name: Check that the mail disk is mounted
      ansible.builtin.assert:
        that: __mail_store_unmounted.rc == 0
        fail_msg: >-
          /etc/fstab has a disk for {{ __mail_store_unmounted.stdout | trim }}, and it is not mounted, expected it
          there, because the mailboxes belong on it. Mount it, and run this again.
        quiet: true

- name: Configure
  ansible.builtin.import_tasks: configure.yml

- name: Set up GlusterFS
  ansible.builtin.include_tasks: shared/glusterfs.yml
  when: __mail_store_kind == 'glusterfs'

# After the health service reads the new configuration, or this node would give up its seats.
- name: Take GlusterFS out of service where the mailboxes have left it
  ansible.builtin.include_tasks: replicated/without_gluster.yml
  when: __mail_store_kind == 'local'

- name: Reconcile the store
  ansible.builtin.import_tasks: reconcile.yml
  vars: {__mail_store_volume_reconciled: true}

- name: Check the health
  ansible.builtin.include_tasks: health.yml
  when: not ansible_check_mode
