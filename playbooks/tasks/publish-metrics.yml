# Gives __publish_lines to this monitor's node exporter. Never fails and never reports a change, because the calling
# playbook's result is about the cluster. Alerts report metrics that have become too old.
- name: Publish the metrics
  block:
    # Not the module copy, which starts Python twice in every health check. The exporter reads only *.prom.
    - name: Write the text file
      ansible.builtin.raw: >-
        sh -c {{ __publish_script | quote }} {{ __publish_path | quote }} {{ __publish_lines | map('quote') | join(' ') }}
      vars:
        __publish_path: >-
          {{ __publish_directory | default('/var/lib/prometheus/node-exporter') }}/ha-mail-{{ __publish_name }}.prom
        __publish_script: >-
          new=$(mktemp "$0.XXXXXX") && printf '%s\n' "$@" >"$new" && chmod 644 "$new" && mv -f "$new" "$0"
          || { rm -f "$new"; exit 1; }
      timeout: 20
      ignore_unreachable: true
      changed_when: false
  rescue:
    - name: Report that the monitor keeps its old metrics
      ansible.builtin.debug:
        msg: >-
          The {{ __publish_name }} metrics on {{ inventory_hostname }} were not updated:
          {{ ansible_failed_result.stdout | default('') | trim or ansible_failed_result.msg | default('no message') }}.
          Run mail.ha.site for that host.
