# One node. Its networks follow from the addresses that the inventory gives it, and the names of its interfaces from its networks.
- name: Create {{ __lab_node }}
  ansible.builtin.command:
    argv: "{{ __lab_run | flatten | reject('equalto', '') | list }}"
  changed_when: true
  vars:
    __lab_host: "{{ hostvars[__lab_node] }}"
    __lab_firewall: "{{ __lab_node in groups['firewalls'] | default([]) }}"
    __lab_given: >-
      {{ [__lab_host.ansible_host, __lab_host.mail_address | default(''), __lab_host.mail_address6 | default(''),
          __lab_host.lab_dmz_address | default(''), __lab_host.lab_dmz_address6 | default(''), __lab_host.lab_wan_address | default(''),
          __lab_host.lab_wan_address6 | default(''), __lab_host.mail_public_address | default('')]
         + (__lab_host.mail_firewall_addresses | default({})).values() | list + __lab_host.lab_addresses | default([]) }}
    # A hardware address of its own for each address, which stays when the node is started anew, as that of a machine does.
    __lab_attached: |
      {% for network in lab_networks %}
      {%   set prefix = lookup('ansible.builtin.vars', 'lab_' ~ network ~ '_prefix') ~ '.' %}
      {%   set prefix6 = lookup('ansible.builtin.vars', 'lab_' ~ network ~ '_prefix6', default='none') ~ ':' %}
      {%   for address in __lab_given if address.startswith(prefix) %}
      {%     set six = __lab_given | select('match', prefix6 | regex_escape) | first | default('') %}
      {%     set mac = address | hash('sha1') | regex_replace('^(..)(..)(..)(..)(..).*', '02:\\1:\\2:\\3:\\4:\\5') %}
      {{ lab_name }}-{{ network }}:interface_name={{ 'eth0' if network == 'management' else network ~ '0' }},ip={{ address }},mac={{ mac
         }}{{ ',ip6=' ~ six if six else '' }}
      {%   endfor %}
      {% endfor %}
    # From the service network to the one that plays the Internet, or back, over what stands between them: the firewall pair, or a router.
    __lab_inside: "{{ '-dmz:' in __lab_attached }}"
    __lab_routes:
      - "{{ lab_wan_prefix ~ '.0/24 via ' ~ lab_dmz_prefix ~ '.2' if __lab_inside else lab_dmz_prefix ~ '.0/24 via ' ~ lab_wan_prefix ~ '.2' }}"
      - "{{ '' if ',ip6=' not in __lab_attached else lab_wan_prefix6 ~ '::/64 via ' ~ lab_dmz_prefix6 ~ '::2' if __lab_inside else
            lab_dmz_prefix6 ~ '::/64 via ' ~ lab_wan_prefix6 ~ '::2' }}"
    __lab_run:
      - ["{{ lab_podman }}", run, --detach, --replace, --name, "{{ lab_name }}-{{ __lab_node }}", --hostname, "{{ __lab_node }}"]
      - [--label, "ha-mail-lab={{ lab_name }}", --privileged, --systemd=always, --pids-limit=0, --no-hosts, --dns=none]
      # podman's own defaults are above what a machine without CAP_SYS_RESOURCE may set.
      - [--ulimit, "nofile={{ __lab_nofile.stdout }}:{{ __lab_nofile.stdout }}", --ulimit, "nproc=4096:4096"]
      - "{{ ['--network'] | product(__lab_attached.split()) }}"
      # A provider asks nobody whether a source is really his.
      - "{{ ['--sysctl'] | product(['net.ipv4.ip_forward=1', 'net.ipv6.conf.all.forwarding=1', 'net.ipv4.conf.all.rp_filter=2'])
            if __lab_host.lab_forwards | default(false) else [] }}"
      # A firewall and a router of the defaults have both networks at hand.
      - "{{ [] if __lab_firewall or __lab_host.lab_forwards | default(false) and __lab_host.lab_routes is undefined else
            ['--env', 'LAB_ROUTES=' ~ __lab_host.lab_routes | default(__lab_routes) | select | join(';')] }}"
      - [--volume, "{{ ansible_ssh_private_key_file }}.pub:/root/.ssh/authorized_keys:ro"]
      - "{{ ['--volume', lab_store ~ ':' ~ __lab_host.lab_store_mount] if __lab_host.lab_store_mount is defined else [] }}"
      - "{{ ['--volume', lab_processors_group ~ '/' ~ __lab_node ~ ':/mnt/processors'] if lab_shares else [] }}"
      - ["{{ (__lab_stock_image if __lab_host.lab_stock is defined else __lab_image).stdout_lines | last }}", /sbin/init]
