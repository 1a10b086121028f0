- name: Check the intervals and timeouts of the prober
  ansible.builtin.assert:
    that: __prober_too_short | length == 0
    fail_msg: >-
      prober_{{ __prober_too_short | join(', prober_') }}: found less than 1, expected at least 1 second. Correct the
      inventory.
    quiet: true
  vars:
    __prober_too_short: >-
      {{ __prober_settings | dict2items | selectattr('key', 'search', 'interval|timeout')
         | selectattr('value', 'lt', 1) | map(attribute='key') | list }}

# With the old password, it would record an outage.
- name: Stop a prober whose password changes
  ansible.builtin.shell:
    cmd: |
      # grep first: Ansible fails if nothing reads the input.
      ! grep -qsFf - /etc/ha-mail/prober.json && [ -e /etc/ha-mail/prober.json ] || exit 0
      systemctl stop ha-mail-prober.service && echo stopped
    stdin: '"password": {{ prober_password | to_json }}'
  register: __prober_stopped
  changed_when: __prober_stopped.stdout == 'stopped'
  no_log: true

# Before the prober starts, which would record a missing account as an outage.
- name: Reconcile the probe accounts
  ansible.builtin.import_tasks: reconcile.yml

- name: Find out whether this host is a monitor already
  ansible.builtin.stat:
    path: /etc/systemd/system/ha-mail-prober.service
    get_checksum: false
  register: __prober_earlier_unit

- name: Inherit the histories of other hosts
  ansible.builtin.include_tasks: inherit.yml
  when: not __prober_earlier_unit.stat.exists and not ansible_check_mode

- name: Configure the prober
  ansible.builtin.import_tasks: configure.yml

- name: Check the health
  ansible.builtin.import_tasks: health.yml
  when: not ansible_check_mode
