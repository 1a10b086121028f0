- name: Change the nodes of this wave
  when: inventory_hostname in __rollout_wave
  block:
    - name: Role {{ apply_role }}
      ansible.builtin.include_role:
        name: "{{ apply_role }}"
      vars:
        # A node that fails before the change has no working files to go back to.
        __rollout_saves: "{{ __rollout_before.works }}"

    - name: Check the node after the change
      ansible.builtin.import_tasks: after.yml
      when: __rollout_before.works

    - name: Keep the change
      mail.ha.node_rollout:
        state: "{{ 'passed' if __rollout_keep | default(false) else 'finished' }}"
        roles: "{{ __rollout_roles }}"

    - name: Let the next wave follow
      ansible.builtin.set_fact:
        __rollout_passed: "{{ apply_role }}"
  rescue:
    - name: Roll the node back
      ansible.builtin.include_tasks: restore.yml
      when: __rollout_before.works

    - name: Fail with the change and the check
      ansible.builtin.fail:
        msg: "{{ __rollout_failure if __rollout_before.works else 'Role ' ~ apply_role ~ ' failed; see above.' }}"

# Positive evidence, because a node that has become unreachable neither fails nor passes.
- name: Stop unless the first node has passed
  ansible.builtin.fail:
    msg: >-
      Role {{ apply_role }} did not pass on {{ __rollout_wave | first }}, and was not applied to
      {{ __rollout_later | join(', ') }}. Correct the inventory, and run the
      playbook again. If the change is right although the check fails, add -e mail_rollout=parallel.
  vars:
    __rollout_later: "{{ __rollout_waves[__rollout_waves.index(__rollout_wave) + 1 :] | flatten }}"
  when: __rollout_later | length > 0 and hostvars[__rollout_wave | first].__rollout_passed | default('') != apply_role
  run_once: true
