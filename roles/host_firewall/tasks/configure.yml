- name: Deploy the packet filter and the wanted rules
  mail.ha.deploy:
    packages: "{{ host_firewall_packages }}"
    files:
      - {path: [/usr/local/lib/ha-mail, /etc/ha-mail/host-firewall], state: directory}
      - {path: /usr/local/lib/ha-mail/, src: host-firewall, mode: '0755'}
      - {path: /etc/systemd/system/, src: ha-mail-host-firewall.service}
      - path:
          # The short name. If it is still a separate unit, the daemon-reload merges the two while it runs. Stopping
          # it would remove the rules.
          - /etc/systemd/system/ha-mail-firewall.service
          # systemd also reports a service as enabled if only another of its names is.
          - /etc/systemd/system/sysinit.target.wants/ha-mail-host-firewall.service
        link: /etc/systemd/system/ha-mail-host-firewall.service
      - {path: /etc/systemd/system/sysinit.target.wants/ha-mail-firewall.service, state: absent}
      - {path: /etc/ha-mail/host-firewall/wanted.nft, template: host-firewall.nft.j2, validate: /usr/sbin/nft -c -f %s}
      # Not a sysctl file: at boot, the kernel's module and its setting only come with the rules.
      - {path: /etc/ha-mail/host-firewall/connections, content: "{{ host_firewall_connections }}\n"}
    probes:
      - /usr/local/lib/ha-mail/host-firewall status | grep -qv ^pending
      # In a container the limit is read-only.
      - >-
        limit=/proc/sys/net/netfilter/nf_conntrack_max;
        test ! -w $limit || test "$(cat $limit)" -ge {{ host_firewall_connections | int }}
  register: __host_firewall_deployed

- name: Compare with the rules in force
  ansible.builtin.command: /usr/local/lib/ha-mail/host-firewall status
  changed_when: false
  check_mode: false
  register: __host_firewall_status
  when: not ansible_check_mode or '/usr/local/lib/ha-mail/host-firewall' not in __host_firewall_deployed.paths

- name: Apply the wanted rules if they are not in force
  ansible.builtin.include_tasks: apply.yml
  when: __host_firewall_status.stdout | default('active') is match('pending')

- name: Size the connection tracking table
  ansible.builtin.command: /usr/local/lib/ha-mail/host-firewall room
  register: __host_firewall_room
  changed_when: "'made room' in __host_firewall_room.stdout | default('')"

- name: Report a kernel that keeps its number
  ansible.builtin.debug:
    msg: "{{ inventory_hostname }}: {{ __host_firewall_room.stdout_lines | join('; ') }}."
  when: "'expected room' in __host_firewall_room.stdout | default('')"

# Last, because it starts only with confirmed rules.
- name: Start the service
  mail.ha.deploy:
    units:
      - {name: ha-mail-host-firewall.service}
