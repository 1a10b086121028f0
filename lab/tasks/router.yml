- name: Write the rules of the hoster's router
  ansible.builtin.copy:
    dest: /etc/nftables.conf
    mode: '0644'
    content: |
      flush ruleset
      table inet hoster {
          chain forward {
              type filter hook forward priority filter; policy accept;
              meta l4proto vrrp counter drop
              fib saddr . iif oif missing counter drop
          }
      }
  register: __lab_router

- name: Load them, now and at boot
  ansible.builtin.systemd_service:
    name: nftables.service
    state: "{{ 'restarted' if __lab_router is changed else 'started' }}"
    enabled: true
