# On `outside`, in the layout two-sites.
- name: Configure the primary name server of the clients' name
  ansible.builtin.template:
    src: ../lab/templates/knot.conf.j2
    dest: /etc/knot/knot.conf
    group: knot
    mode: '0640'
  diff: false # it holds the TSIG key
  register: __lab_knot

- name: Create its zone, which the active site maintains from then on
  ansible.builtin.template:
    src: ../lab/templates/sites.zone.j2
    dest: /var/lib/knot/sites.zone
    owner: knot
    group: knot
    mode: '0640'
    force: false
  register: __lab_zone

- name: Run Knot
  ansible.builtin.systemd_service:
    name: knot.service
    state: "{{ 'restarted' if __lab_knot is changed or __lab_zone is changed else 'started' }}"
    enabled: true
