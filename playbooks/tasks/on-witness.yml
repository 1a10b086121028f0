# Runs the task file __witness_tasks on the witness, and only warns if that host is or becomes unreachable: the sites
# work without it. With __witness_required it fails. The play must have `ignore_unreachable: true`.
- name: Check that the witness answers
  ansible.builtin.ping:
  register: __witness_ping

- name: Work on the witness
  block:
    - name: Include the tasks for the witness
      ansible.builtin.include_tasks: "{{ __witness_tasks }}"
      when: __witness_ping is reachable
  rescue:
    - name: Check whether the witness was lost
      ansible.builtin.ping:
      register: __witness_ping_after_failure

    - name: Fail for any other reason
      ansible.builtin.fail:
        msg: >-
          The task above failed on the witness {{ inventory_hostname }}. Fix that, or leave this host out with
          --limit '!witnesses'.
      when: __witness_ping_after_failure is reachable

# Tasks that found the host unreachable were passed over, and need not have caused a failure.
- name: Check that the witness still answers
  ansible.builtin.ping:
  register: __witness_ping_at_end
  when: __witness_ping is reachable

- name: Warn that the witness is unreachable
  mail.ha.show:
    text: >-
      WARNING: the witness {{ inventory_hostname }} is unreachable, and was left out. While its etcd is down, no site
      can take over automatically, and the active site closes if it loses the other one. Run again when it is back.
  failed_when: __witness_required | default(false)
  when: >-
    [__witness_ping, __witness_ping_after_failure | default({}), __witness_ping_at_end]
    | select('unreachable') | list | length > 0
