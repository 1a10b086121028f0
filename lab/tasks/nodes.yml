# Bring the containers of one lab up, whatever an earlier run left behind.
- name: Read how many open files this machine allows
  ansible.builtin.shell: ulimit -Hn
  args:
    executable: /bin/bash
  register: __lab_nofile
  changed_when: false

- name: Read what exists already
  ansible.builtin.command: "{{ lab_podman }} {{ item }}"
  loop:
    - ps --all --format json
    - network ls --format json
  loop_control:
    label: "{{ item.split()[0] }}"
  register: __lab_existing
  changed_when: false

- name: Derive what is missing
  ansible.builtin.set_fact:
    __lab_states: "{{ dict(__lab_containers | map(attribute='Names') | map('first') | zip(__lab_containers | map(attribute='State'))) }}"
    __lab_network_names: "{{ __lab_existing.results[1].stdout | from_json | map(attribute='name') | list }}"
    __lab_wanted: "{{ (lab_only | default(groups['all'] | join(','))).split(',') }}"
  vars:
    # podman believes of a container whose processes were all killed, with those that watched it, that it runs: it is as good as missing.
    __lab_containers: "{{ __lab_listed | rejectattr('Pid', 'in', __lab_pids | difference(__lab_alive)) }}"
    __lab_listed: "{{ __lab_existing.results[0].stdout | from_json }}"
    __lab_pids: "{{ __lab_listed | selectattr('State', 'equalto', 'running') | map(attribute='Pid') }}"
    __lab_alive: "{{ __lab_pids | map('regex_replace', '^', '/proc/') | select('exists') | map('basename') | map('int') }}"

- name: Build the node image (about a minute where it is not there yet)
  ansible.builtin.command: "{{ playbook_dir }}/../lab/build-image"
  register: __lab_image
  changed_when: "'Building' in __lab_image.stderr"

- name: Build the image of stock nodes (some minutes where it is not there yet)
  ansible.builtin.command: "{{ playbook_dir }}/../lab/build-image stock"
  register: __lab_stock_image
  changed_when: "'Building' in __lab_stock_image.stderr"
  when: __lab_wanted | map('extract', hostvars) | selectattr('lab_stock', 'defined') | list | length > 0

# The kernel allows 128 for each user. Every systemd takes a handful, and every client in IDLE one.
- name: Read how many inotify instances this machine allows
  ansible.builtin.slurp:
    src: /proc/sys/fs/inotify/max_user_instances
  register: __lab_inotify

- name: Allow enough for several labs
  ansible.builtin.command: sysctl --quiet --write fs.inotify.max_user_instances=8192
  changed_when: true
  when: __lab_inotify.content | b64decode | int < 8192

# All nodes share this machine's kernel, and role base leaves in containers alone what belongs to it.
- name: Share the processors as on the nodes of a real site
  ansible.builtin.command: sysctl --quiet --write kernel.sched_autogroup_enabled=0
  changed_when: true
  when: lookup('ansible.builtin.file', '/proc/sys/kernel/sched_autogroup_enabled', errors='ignore') | default('0', true) | int != 0

- name: Create the directory of this lab's secrets
  ansible.builtin.file:
    path: "{{ mail_secrets_dir }}/ssh"
    state: directory
    mode: '0700'

- name: Create the key pair that opens the nodes
  community.crypto.openssh_keypair:
    path: "{{ ansible_ssh_private_key_file }}"
    type: ed25519
    comment: ha-mail lab {{ lab_name }}

- name: Create the directory that stands for shared storage
  ansible.builtin.file:
    path: "{{ lab_store }}"
    state: directory
    # Its root belongs to the owner of the mailboxes, as the role mail_store expects from a file system that it does not manage.
    owner: 5000
    group: 5000
    mode: '0750'
  when: lab_store is defined

# A packet for a stopped network of the lab must not leave this machine by the default route.
- name: Make the lab's range unreachable where no network of it is up
  ansible.builtin.command: ip route replace unreachable {{ item }}
  loop: "{{ [lab_range, lab_range6 | default('')] | select }}"
  changed_when: false

- name: Create the networks
  ansible.builtin.command: >-
    {{ lab_podman }} network create --disable-dns {{ '' if item == 'management' else '--internal' }}
    --label ha-mail-lab={{ lab_name }} --subnet {{ lookup('ansible.builtin.vars', 'lab_' ~ item ~ '_prefix') }}.0/24
    {{ '--ipv6 --subnet ' ~ __lab_network6 ~ '::/64' if __lab_network6 else '' }} {{ lab_name }}-{{ item }}
  loop: "{{ lab_networks }}"
  when: (lab_name ~ '-' ~ item) not in __lab_network_names
  register: __lab_networks_made
  changed_when: __lab_networks_made.rc == 0
  failed_when: false # judged below, in words
  vars:
    __lab_network6: "{{ lookup('ansible.builtin.vars', 'lab_' ~ item ~ '_prefix6', default='') }}"

- name: Judge the networks
  ansible.builtin.assert:
    that: item.rc | default(0) == 0
    fail_msg: >-
      The network {{ lookup('ansible.builtin.vars', 'lab_' ~ item.item ~ '_prefix') }}.0/24 of the lab "{{ lab_name }}" cannot be made:
      {{ item.stderr | default('') }}. If another lab or something else on this machine has that range, choose another name (make lab LAB=other).
    quiet: true
  loop: "{{ __lab_networks_made.results }}"
  loop_control:
    label: "{{ item.item }}"

# As each machine of a real site has its own: what keeps one node busy does not keep the others from answering. The lab as a whole weighs as much as
# its nodes do.
- name: Give each node its share of the processors
  ansible.builtin.shell: |
    mkdir -p {{ __lab_wanted | map('regex_replace', '^', lab_processors_group ~ '/') | join(' ') }}
    echo {{ 1024 * __lab_size | default(groups['all'] | length) }} >{{ lab_processors_group }}/cpu.shares
    {% for node in __lab_wanted %}
    echo {{ 1024 * hostvars[node].__lab_cpu_weight | default(1) }} >{{ lab_processors_group }}/{{ node }}/cpu.shares
    {% endfor %}
  changed_when: false
  when: lab_shares

- name: Start the nodes that are down
  ansible.builtin.command: "{{ lab_podman }} start {{ lab_name }}-{{ item }}"
  loop: "{{ __lab_wanted }}"
  when: __lab_states[lab_name ~ '-' ~ item] | default('absent') not in ['absent', 'running']
  register: __lab_started
  changed_when: __lab_started.rc == 0
  # A container that cannot start was left half made by a run that was killed: it is made anew below.
  failed_when: false

- name: Create the nodes that are missing
  ansible.builtin.include_tasks: node.yml
  loop: "{{ __lab_wanted }}"
  loop_control:
    loop_var: __lab_node
  when: (lab_name ~ '-' ~ __lab_node) not in __lab_states or __lab_node in __lab_broken
  vars:
    __lab_broken: "{{ __lab_started.results | selectattr('rc', 'defined') | rejectattr('rc', 'equalto', 0) | map(attribute='item') | list }}"

- name: Wait until every node answers
  ansible.builtin.wait_for:
    host: "{{ hostvars[item].ansible_host }}"
    port: 22
    search_regex: OpenSSH
    timeout: 60
  loop: "{{ __lab_wanted }}"

# A firewall is a device on which no Python of ours runs: somebody may log in and use sudo, and that is all.
- name: Open the firewalls to their administrator
  ansible.builtin.command:
    argv: [podman, exec, "{{ lab_name }}-{{ item }}", sh, -ec, "{{ __lab_open }}"]
  loop: "{{ groups['firewalls'] | default([]) | intersect(__lab_wanted) }}"
  register: __lab_opened
  changed_when: __lab_opened.stdout != ''
  vars:
    __lab_admin: "{{ hostvars[item].ansible_user }}"
    # The last file says that it was done.
    __lab_open: |
      [ ! -e /etc/sudoers.d/lab ] || exit 0
      id {{ __lab_admin }} >/dev/null 2>&1 || useradd --create-home --shell /bin/bash {{ __lab_admin }}
      install -d -o {{ __lab_admin }} -m 700 ~{{ __lab_admin }}/.ssh
      install -o {{ __lab_admin }} -m 600 /root/.ssh/authorized_keys ~{{ __lab_admin }}/.ssh/authorized_keys
      grep -q '127.0.1.1 {{ item }}' /etc/hosts || echo '127.0.1.1 {{ item }}' >>/etc/hosts
      echo '{{ __lab_admin }} ALL=(root) NOPASSWD: ALL' >/etc/sudoers.d/lab
      echo opened

# Read on the machine that made the nodes, not over the network: so they are known, and not only believed.
- name: Read the host keys of the firewalls
  ansible.builtin.command: podman exec {{ lab_name }}-{{ item }} cat /etc/ssh/ssh_host_ed25519_key.pub
  loop: "{{ groups['firewalls'] | default([]) | intersect(__lab_wanted) }}"
  register: __lab_keys
  changed_when: false

- name: Keep the host keys of the firewalls
  ansible.builtin.lineinfile:
    path: "{{ mail_secrets_dir }}/known_hosts"
    regexp: "^{{ hostvars[item.item].ansible_host | regex_escape }} "
    line: "{{ hostvars[item.item].ansible_host }} {{ item.stdout.split()[:2] | join(' ') }}"
    create: true
    mode: "0600"
  loop: "{{ __lab_keys.results }}"
  loop_control:
    label: "{{ item.item }}"
