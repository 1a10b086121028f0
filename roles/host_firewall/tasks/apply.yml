# The node undoes the new rules by itself unless they are confirmed over a new connection. An open connection proves nothing,
# because established connections are always let through.
- name: Apply the rules and check that this node can still be reached
  block:
    - name: Load the wanted rules and start the rollback timer
      ansible.builtin.command: /usr/local/lib/ha-mail/host-firewall arm {{ host_firewall_rollback_after }}
      changed_when: true

    - name: Close the connection
      ansible.builtin.meta: reset_connection

    - name: Reconnect
      ansible.builtin.wait_for_connection:
        connect_timeout: 5
        sleep: 1
        timeout: "{{ [host_firewall_rollback_after | int - 15, 10] | max }}"

    - name: Confirm the rules
      ansible.builtin.command: /usr/local/lib/ha-mail/host-firewall confirm
      changed_when: true
  rescue:
    - name: Wait until the node has restored the old rules
      ansible.builtin.wait_for_connection:
        connect_timeout: 5
        timeout: "{{ host_firewall_rollback_after | int + 60 }}"

    - name: Fail, with the reason and what to do
      ansible.builtin.fail:
        msg: >-
          The wanted rules of the host firewall were not confirmed, and this node rolled back to its previous rules. Step that failed:
          "{{ ansible_failed_task.name }}" ({{ ansible_failed_result.stderr | default(ansible_failed_result.msg, true) | default('no reason', true) }}).
          If it was "Reconnect", the rules would have cut ssh: let the control node in, by mail_admin_networks in the inventory or by a rule
          for the ssh port in host_firewall_extra_rules. --check --diff shows the refused rules.
