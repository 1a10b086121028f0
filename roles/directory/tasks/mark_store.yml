# For role mail_store, once the store is mounted. Without a database the store stays as it is until the next run.
- name: Check whether the mail store names its directory
  mail.ha.mail_store_identity:
    paths: "{{ __directory_store.paths }}"
  register: __directory_own_store
  # GlusterFS is mounted before its client has reached a majority of the bricks.
  until: __directory_own_store is succeeded
  retries: "{{ directory_timeout | int // 2 }}"
  delay: 2

- name: Bind the mail store to the directory
  when: not __directory_own_store.settled or directory_adopt_stores != ''
  block:
    - name: Ask the directory
      ansible.builtin.include_tasks: compare.yml

    - name: Check that the mail stores belong to the directory
      ansible.builtin.assert:
        that: __directory_verdict.refusal | default('') == ''
        fail_msg: "{{ __directory_verdict.refusal | default('') }}"
        quiet: true

    # One at a time, because GlusterFS does not heal a name that several nodes create at once.
    - name: Record the directory's identity in the mail store
      mail.ha.mail_store_identity:
        paths: "{{ __directory_store.paths }}"
        identity: "{{ __directory_verdict.identity }}"
      throttle: 1
      register: __directory_marked
      until: __directory_marked is succeeded
      retries: "{{ directory_timeout | int // 2 }}"
      delay: 2
      when:
        - __directory_verdict.identity | default('') != ''
        - __directory_stores[inventory_hostname] is not none
        - __directory_verdict.leader or directory_adopt_stores == ''

    - name: Warn that the mail store was not marked
      mail.ha.show:
        text: >-
          WARNING: The mail store of {{ inventory_hostname }} was not compared with the directory, because one of them
          did not answer within {{ directory_timeout }} s (directory_timeout). Run mail.ha.site --tags mail_store again.
      when: __directory_marked is skipped and not ansible_check_mode
