# Includes itself for the next attempt, because `until` cannot repeat tasks that run on all nodes together.
- name: Ask all nodes
  ansible.builtin.import_tasks: gather.yml

- name: Judge the cluster
  ansible.builtin.import_tasks: judge.yml

- name: Decide for all hosts whether to ask again
  ansible.builtin.set_fact:
    __cluster_gate_again: "{{ not __cluster_gate_open and now(utc=true).timestamp() < __cluster_gate_until | float }}"
  run_once: true

- name: Say what the gate is waiting for
  mail.ha.show:
    text: >-
      Waiting up to {{ [0, __cluster_gate_until | float - now(utc=true).timestamp()] | max | int }} s more.
      {{ __cluster_gate_refusal | truncate(400) }}
  run_once: true
  when: __cluster_gate_again

# The checks are work for every node, and may keep it from getting well. A pause needs no connection: the first node may be the one that is gone.
- name: Leave the nodes some time
  ansible.builtin.pause:
    seconds: 4
  run_once: true
  when: __cluster_gate_again

- name: Ask again
  ansible.builtin.include_tasks: attempt.yml
  when: __cluster_gate_again
