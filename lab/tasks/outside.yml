# `outside` is where every client, probe and foreign mail server of the lab runs.
- name: Install the tools of the outside
  ansible.builtin.apt:
    name: >-
      {{ lab_outside_packages + (lab_internet_packages if __internet else [])
         + (lab_site_dns_packages if __lab_site_dns is defined else []) }}
    install_recommends: false
    policy_rc_d: 101

- name: Install the alert receiver
  ansible.builtin.copy:
    src: ../lab/alert_receiver.py
    dest: /usr/local/lib/alert_receiver.py
    mode: '0644'
  register: __lab_receiver

- name: Configure name service, the foreign mail exchanger and the alert receiver
  ansible.builtin.template:
    src: ../lab/templates/{{ item.src }}
    dest: "{{ item.dest }}"
    mode: '0644'
  loop:
    - {src: dnsmasq.conf.j2, dest: /etc/dnsmasq.d/lab.conf, service: dnsmasq}
    - {src: foreign-main.cf.j2, dest: /etc/postfix/main.cf, service: postfix}
    - {src: alert-receiver.service.j2, dest: /etc/systemd/system/alert-receiver.service, service: alert-receiver}
  loop_control:
    label: "{{ item.dest }}"
  register: __lab_outside

- name: Create the maildir of the foreign domain, which is looked into before the first message comes
  ansible.builtin.file:
    path: /var/mail/foreign
    state: directory
    owner: mail
    group: mail
    mode: '0700'

- name: Set up the signed DNS root, the ACME server and the verifier of mail
  ansible.builtin.include_tasks: internet.yml
  when: __internet

- name: Return port 53 to dnsmasq in a lab that had mail_internet
  ansible.builtin.shell:
    cmd: |
      set -e
      systemctl disable --now knot unbound lab-pebble lab-web lab-mx
      systemctl unmask dnsmasq
      rm /var/lib/lab-internet/installed
    removes: /var/lib/lab-internet/installed
  when: not __internet

- name: Set up the name server that two sites update
  ansible.builtin.include_tasks: site-dns.yml
  when: __lab_site_dns is defined

- name: Create the user that has the second copy of the archive
  ansible.builtin.user:
    name: archive
    shell: /bin/sh
    password: '*'
  when: __archived

# The archive's key does not exist yet, so any key is accepted, for this directory alone.
- name: Let the archive write its second copy
  ansible.builtin.copy:
    content: |
      Match User archive
          AuthorizedKeysCommand /usr/bin/printf "restrict,command=\\42rrsync %%s\\42 %%s %%s\\n" %h/copy %t %k
          AuthorizedKeysCommandUser nobody
    dest: /etc/ssh/sshd_config.d/zz-archive.conf
    mode: '0644'
  register: __lab_archive
  when: __archived

- name: Create the directory of the second copy
  ansible.builtin.file:
    path: /home/archive/copy
    state: directory
    owner: archive
    mode: '0700'
  when: __archived

- name: Reload sshd # noqa: no-handler
  ansible.builtin.systemd_service:
    name: ssh
    state: reloaded
  when: __lab_archive is changed

- name: Use the lab's name server on this host as well
  ansible.builtin.copy:
    content: |
      nameserver 127.0.0.1
    dest: /etc/resolv.conf
    mode: '0644'
  register: __lab_resolv

- name: Run name service, the foreign mail exchanger and the alert receiver
  ansible.builtin.systemd_service:
    name: "{{ item.item.service }}"
    state: "{{ 'restarted' if item is changed or __lab_receiver is changed else 'started' }}"
    daemon_reload: "{{ item is changed }}"
    enabled: true
  when: not (__internet and item.item.service == 'dnsmasq')
  loop: "{{ __lab_outside.results }}"
  loop_control:
    label: "{{ item.item.service }}"
