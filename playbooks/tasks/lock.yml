# Takes the cluster lock, or confirms it if this run or its parent has taken it. unlock.yml releases it.
# The lock is a lease file on the database nodes and not a key in etcd, which may be broken or not yet installed.
#   lock_operation         what other runs are told
#   lock_needs_majority    false to continue with a warning when too few nodes answer and none names another holder
#   lock_skip_node         a node that is not asked
# The play must not have `connection: local`, which would apply to the database nodes too.
- name: Hold the cluster lock
  run_once: true
  vars:
    __lock_held: "{{ __lock_inherited | default({}) or hostvars['localhost'].__lock | default({}) }}"
    __lock_members: "{{ __lock_nodes | default(groups['databases']) | default([]) | sort }}"
    __lock_force: "{{ mail_lock_force | default(false) | bool }}"
    __lock_result: "{{ hostvars['localhost'].__lock_verdict }}"
  block:
    # All runs ask in the same order and stop at a refusal, so one of two simultaneous runs wins.
    - name: Ask the database nodes for the cluster lock
      mail.ha.cluster_lock:
        state: "{{ 'renewed' if __lock_held else 'acquired' }}"
        id: "{{ __lock_held.id | default(omit) }}"
        owner: {operation: "{{ lock_operation | default(ansible_play_name) }}"}
        seconds: "{{ mail_lock_seconds | default(600) }}"
        force: "{{ __lock_force }}"
        directory: "{{ __lock_dir | default(omit) }}"
      delegate_to: "{{ __lock_node }}"
      loop: "{{ __lock_held.nodes | default(__lock_members | reject('eq', lock_skip_node | default(''))) }}"
      loop_control:
        loop_var: __lock_node
        break_when: __lock_answers.status | default('') == 'refused'
      register: __lock_answers
      changed_when: false
      timeout: 0 # the action has a timeout of its own

    - name: Count the answers
      ansible.builtin.set_fact:
        __lock_verdict: "{{ __lock_counted }}"
        __lock: "{{ {} if ansible_check_mode or __lock_inherited | default({}) else __lock_counted.lock }}"
      delegate_to: localhost
      delegate_facts: true
      vars:
        __lock_counted: >-
          {{ __lock_answers.results | default([])
             | mail.ha.lock_verdict(__lock_members, __lock_held,
                                    lock_needs_majority | default(true) and not __lock_force) }}

    - name: Stop without the cluster lock
      when: __lock_result.error != '' and not ansible_check_mode
      block:
        - name: Give back the leases that were granted
          ansible.builtin.import_tasks: unlock.yml

        - name: Refuse to run without the cluster lock
          ansible.builtin.fail:
            msg: "{{ __lock_result.error }}"

    - name: Warn that this run does not hold the cluster lock
      mail.ha.show:
        text: "WARNING: {{ __lock_result.error or __lock_result.warning }}"
      when: __lock_result.error != '' or __lock_result.warning != ''
