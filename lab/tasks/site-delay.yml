# On the router, in the layouts of two sites.
- name: Install the relay that delays packets between the sites
  ansible.builtin.copy:
    src: ../lab/site_delay.py
    dest: /usr/local/lib/site_delay.py
    mode: '0644'
  register: __lab_relay

- name: Install its unit
  ansible.builtin.template:
    src: ../lab/templates/site-delay.service.j2
    dest: /etc/systemd/system/site-delay.service
    mode: '0644'
  register: __lab_relay_unit

- name: Run the relay
  ansible.builtin.systemd_service:
    name: site-delay.service
    state: "{{ 'restarted' if __lab_relay is changed or __lab_relay_unit is changed else 'started' }}"
    daemon_reload: "{{ __lab_relay_unit is changed }}"
    enabled: true

- name: Restore the links that lab/site-link has cut
  ansible.builtin.shell: nft list tables && nft flush ruleset
  register: __lab_cuts
  changed_when: __lab_cuts.stdout != ''
