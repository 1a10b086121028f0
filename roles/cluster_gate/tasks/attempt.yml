# Includes itself for the next attempt, because `until` cannot repeat tasks that run on all nodes together.
- name: Check all nodes
  ansible.builtin.import_tasks: gather.yml

- name: Evaluate the reports
  ansible.builtin.import_tasks: judge.yml

- name: Decide whether to retry
  ansible.builtin.set_fact:
    __cluster_gate_again: >-
      {{ not __cluster_gate_decision.open and now(utc=true).timestamp() < __cluster_gate_until | float }}
  run_once: true

- name: Show what the gate is waiting for
  mail.ha.show:
    text: >-
      Waiting up to {{ [0, __cluster_gate_until | float - now(utc=true).timestamp()] | max | int }} s more.
      {{ __cluster_gate_decision.refusal | truncate(400) }}
  run_once: true
  when: __cluster_gate_again

# The checks are work for every node, and may keep it from recovering. A pause needs no connection: the first node may be the one that is gone.
- name: Wait before the next attempt
  ansible.builtin.pause:
    seconds: 4
  run_once: true
  when: __cluster_gate_again

- name: Retry the health checks
  ansible.builtin.include_tasks: attempt.yml
  when: __cluster_gate_again
