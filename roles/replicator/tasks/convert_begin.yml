# First step from the dsync replicator to the one-way one, on all mailservers together and before Dovecot is
# reconfigured. Needs __replicator_plan. A node that already has the new replicator is left alone.
- name: Check that no mailserver has dropped out of the run
  ansible.builtin.assert:
    that: __replicator_plan.dsync is subset(ansible_play_hosts)
    fail_msg: >-
      The mailservers would be converted to the one-way replicator without {{ __replicator_plan.dsync
      | reject('in', ansible_play_hosts) | join(', ') }}, expected all together. Fix the failure above, then run this
      again.
    quiet: true
  run_once: true

- name: Stop the two-way replicator without moving a seat
  when: inventory_hostname in __replicator_plan.dsync
  block:
    # It outlives the files of the old replicator, so that the run after an interruption finishes the conversion.
    - name: Note that the conversion has begun
      ansible.builtin.copy:
        content: "The conversion to the one-way replicator has begun. upgrade.yml or site.yml finishes it.\n"
        dest: "{{ __replicator_root | default('') }}/etc/ha-mail/store-conversion"
        mode: '0644'

    - name: Stop the two-way replicator
      ansible.builtin.command: systemctl stop ha-mail-replicator.service # noqa: command-instead-of-module
      register: __replicator_stopped
      changed_when: true
      # 5: the unit is not installed, because the node's first installation was interrupted.
      failed_when: __replicator_stopped.rc not in [0, 5]

    # Nothing replicates now, so a seat must stay where its newest mail is. With -253 the other holder takes over only
    # from a master that is gone; -254 marks a disk that must never serve.
    - name: Keep each seat on its VRRP master
      ansible.builtin.shell: |
        for weight in "$RUN"/copies/*; do
            [ -f "$weight" ] || continue
            grep -qs '^MASTER ' "$RUN/vrrp/${weight##*/}" || grep -qx -e -254 -e -253 "$weight" && continue
            printf '%s\n' -253 >"$weight" || exit
            echo "${weight##*/}"
        done
      environment:
        RUN: "{{ __replicator_root | default('') }}/run/ha-mail"
      register: __replicator_pinned
      changed_when: __replicator_pinned.stdout | length > 0
