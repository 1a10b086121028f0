- name: Check that the wanted rules are active and the connection tracking table has capacity
  ansible.builtin.command: /usr/local/lib/ha-mail/host-firewall status
  changed_when: false
  register: __host_firewall_health
  # Compares the text instead of the exit code, so that the error shows "pending" or "nearly full", and the reason.
  failed_when: __host_firewall_health.stdout != 'active'
