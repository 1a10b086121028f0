- name: Read each monitor's alerts and outages
  mail.ha.drill_monitor_info:
    runs: "{{ __drill_done }}"
    address: "{{ item.address }}"
    port: "{{ drill_prometheus_port }}"
  delegate_to: "{{ item.name }}"
  loop: "{{ drill_monitors }}"
  loop_control:
    label: "{{ item.name }}"
  register: __drill_seen
  ignore_unreachable: true
  failed_when: false # the verdict fails instead, and still says whether mail was lost

- name: Save the alerts and outages
  ansible.builtin.copy:
    content: "{{ dict(drill_monitors | map(attribute='name') | zip(__drill_answers)) | to_nice_json }}\n"
    dest: "{{ __drill_evidence }}/monitoring.json"
    mode: '0644'
  vars:
    __drill_answers: >-
      {{ __drill_seen.results | map('dict2items')
         | map('selectattr', 'key', 'in', ['alerts', 'prober', 'pinged', 'msg']) | map('items2dict') }}
