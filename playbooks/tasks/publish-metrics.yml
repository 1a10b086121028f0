# Gives __publish_lines to this monitor's node exporter. Never fails and never reports a change, because the calling
# playbook's result is about the cluster. Alerts report metrics that have become too old.
- name: Publish the metrics
  block:
    - name: Write the text file
      ansible.builtin.copy:
        content: "{{ __publish_lines | join('\n') }}\n"
        dest: "{{ __publish_directory | default('/var/lib/prometheus/node-exporter') }}/ha-mail-{{ __publish_name }}.prom"
        mode: '0644'
      timeout: 20
      ignore_unreachable: true
      changed_when: false
      diff: false
  rescue:
    - name: Report that the monitor keeps its old metrics
      ansible.builtin.debug:
        msg: >-
          The {{ __publish_name }} metrics on {{ inventory_hostname }} were not updated:
          {{ ansible_failed_result.msg | default('no message') }}. Run mail.ha.site for that host.
