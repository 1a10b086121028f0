# For rebuild-node.yml, on localhost. Sets __rebuild_lost_messages to what an operator has to do about the messages that
# queue journals report as possibly lost, if there are any. The health check fails for them, and no wait ends that.
- name: Ask the queue journals for messages that may be lost
  ansible.builtin.command: "{{ hostvars[item].__replicator_root | default('') }}/usr/local/lib/ha-mail/queue-journal status --json"
  delegate_to: "{{ item }}"
  loop: "{{ groups['mailservers'] | reject('in', __rebuild_not_asked) | list }}"
  register: __rebuild_journals
  changed_when: false
  check_mode: false
  failed_when: false # the gates report all else
  ignore_unreachable: true

- name: Collect their reports
  ansible.builtin.set_fact:
    __rebuild_lost_messages: |-
      {% for result in __rebuild_journals.results | default([]) if result.stdout | default('') is match('{') %}
      {% for problem in (result.stdout | from_json).problems | select('search', ' may be lost') %}
      {{ result.item }}: {{ problem }}
      {% endfor %}
      {% endfor %}
