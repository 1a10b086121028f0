# Shows what waits in the queues of the mailservers: how much on each node, since when, for which destinations, and why. Changes nothing.
#   -e show_queues_destinations=100          how many destinations of each node, those with the most recipients first; by default 10
#   -e show_queues_format=json               everything as JSON
# A node that cannot be reached is named, and the playbook fails then, with the rest still shown.
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml

- name: Read the queues
  hosts: mailservers
  gather_facts: false
  tasks:
    - name: Refuse a format that does not exist
      ansible.builtin.assert:
        that: show_queues_format | default('text') in ['text', 'json']
        fail_msg: "show_queues_format: found '{{ show_queues_format | default('text') }}', expected text or json; give one of them."
        quiet: true
      run_once: true

    - name: Read the queue of this node
      mail.ha.postfix_queue_info:
        max_destinations: "{{ show_queues_destinations | default(10) }}"
      register: show_queues_found
      ignore_unreachable: true
      failed_when: false # a node that cannot answer is part of the report

- name: Report the queued mail
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    # Saved as a fact, because a variable would be calculated again at every use.
    - name: Merge the queues
      ansible.builtin.set_fact:
        __show_queues: "{{ groups['mailservers'] | default([]) | mail.ha.mail_queues(hostvars, 'show_queues_found') }}"

    - name: Show the queues
      mail.ha.show:
        text: >-
          {{ __show_queues | dict2items | rejectattr('key', 'equalto', 'text') | items2dict
             if show_queues_format | default('text') == 'json' else __show_queues.text }}

    - name: Fail if a queue is missing from the report
      ansible.builtin.assert:
        that: __show_queues_known | length == groups['mailservers'] | default([]) | length
        fail_msg: "Only {{ __show_queues_known | length }} of {{ groups['mailservers'] | length }} queues are known; see above."
        quiet: true
      vars:
        __show_queues_known: "{{ __show_queues.nodes.values() | selectattr('queued', 'defined') }}"
