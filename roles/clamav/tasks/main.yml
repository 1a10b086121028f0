- name: Check the signatures of the inventory
  ansible.builtin.assert:
    that: __clamav_malformed | length == 0 and (clamav_freshclam or clamav_signatures | length > 0)
    fail_msg: >-
      clamav_signatures: found {{ __clamav_malformed or 'none' }}, expected lines of the form NAME:TARGET:OFFSET:HEX,
      and at least one if clamav_freshclam is false. Correct the inventory.
    quiet: true
  vars:
    __clamav_format: '[\w.-]+:\d+:[^:\s]+:([0-9a-fA-F?]{2}|\{[\d-]+\}|\[[\d-]+\]|\([BLW]\)|[*(|)!]){3,}(:\d+){0,2}\Z'
    __clamav_malformed: "{{ clamav_signatures | reject('match', __clamav_format) | list }}"

- name: Prepare for the packages
  ansible.builtin.import_tasks: before_packages.yml

- name: Configure ClamAV
  ansible.builtin.import_tasks: configure.yml

- name: Apply pending changes now
  ansible.builtin.meta: flush_handlers

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
