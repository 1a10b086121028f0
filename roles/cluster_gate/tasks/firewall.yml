# For a play over the firewalls, which need their own kind of connection.
- name: Check this member of the firewall pair
  block:
    - name: Read its state and policy
      mail.ha.firewall_info:
        platform: "{{ firewall_pair_platform }}"
        version: "{{ firewall_pair_version }}"
        gather_policy: true
      vars:
        ansible_netmiko_keep_session: false
      register: __cluster_gate_firewall
      timeout: "{{ cluster_gate_timeout }}"
      ignore_unreachable: true
  rescue:
    # Does not fail, as in gather.yml: the verdict refuses if a firewall gave no answer, and says so.
    - name: Save the error in place of a result
      ansible.builtin.set_fact:
        __cluster_gate_firewall: {failed: true, msg: "{{ ansible_failed_result.msg | default('no message') }}"}
