# Once, for the time that is left gets shorter while a node is upgraded. After one that waits, the others do too: their order has reasons.
- name: See whether there is time for {{ __upgrade_turn.node }}
  ansible.builtin.set_fact:
    __upgrade_waits: "{{ __upgrade_waits + ([] if __upgrade_time else [__upgrade_turn.node]) }}"
  vars:
    __upgrade_time: >-
      {{ upgrade_window == '' or __upgrade_waits | length == 0 and upgrade_window | mail.ha.upgrade_seconds_left(now()) >= __upgrade_turn.seconds }}

- name: Upgrade {{ __upgrade_turn.node }}
  when: __upgrade_turn.node not in __upgrade_waits
  vars:
    __upgrade_node: "{{ __upgrade_turn.node }}"
  block:
    - name: Confirm the cluster lock
      ansible.builtin.include_tasks: "{{ role_path }}/../../playbooks/tasks/lock.yml"

    # By this the next run sees who took the node out of service, if this one does not get to its end.
    - name: Create the directory for the mark
      ansible.builtin.file:
        path: /etc/ha-mail
        state: directory
        mode: '0755'
      delegate_to: "{{ __upgrade_node }}"

    - name: Note that this has begun on {{ __upgrade_node }}
      ansible.builtin.copy:
        content: "{{ now(utc=true).isoformat() }}\n"
        dest: /etc/ha-mail/upgrade-begun
        mode: '0644'
      delegate_to: "{{ __upgrade_node }}"

    - name: While the others carry on, upgrade {{ __upgrade_node }}
      ansible.builtin.include_tasks: "{{ __upgrade_run_playbook }}"
      vars:
        run_playbook: upgrade-node.yml
        run_playbook_vars: "{{ {'node': __upgrade_node, 'configure': __upgrade_turn.configure} | combine(upgrade_words) }}"

    # The plan of the next upgrade says how long this one took.
    - name: Remove the mark, and note how long it took
      ansible.builtin.shell: |
        cd /etc/ha-mail
        echo $(($(date +%s) - $(stat --format=%Y upgrade-begun))) >upgrade-seconds
        rm upgrade-begun
      changed_when: true
      delegate_to: "{{ __upgrade_node }}"

    - name: Count it
      ansible.builtin.set_fact:
        __upgrade_done: "{{ __upgrade_done + [__upgrade_node] }}"
  rescue:
    - name: Save the reason
      ansible.builtin.set_fact:
        __upgrade_problem: "{{ ansible_failed_result.msg | regex_replace('[.]?$', '.') }}"

    - name: Stop, and say how to go on
      ansible.builtin.fail:
        msg: >-
          The upgrade stopped at {{ __upgrade_turn.node }}, and the nodes after it were not touched.
          {{ __upgrade_problem }}
          Fix that, then go on with the same command as before: what is done is left out, and {{ __upgrade_turn.node }} comes first.
          `mail.ha.maintenance -e node={{ __upgrade_turn.node }} -e state=exit` puts it back in service as it is.
