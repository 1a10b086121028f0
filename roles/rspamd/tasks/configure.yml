- name: Write the policy of rspamd
  ansible.builtin.copy:
    src: ha_mail
    dest: /etc/ha-mail/rspamd/
    owner: root
    group: root
    mode: '0644'
    directory_mode: '0755'

- name: Write the keys and passwords of rspamd
  ansible.builtin.copy:
    # An included UCL file is JSON without the outer braces.
    content: >
      {{ (__rspamd_secrets | to_nice_json)[1:-1] if item == 'secrets.conf' else __rspamd_lookup_settings | to_json }}
    dest: /etc/ha-mail/rspamd/{{ item }}
    owner: root
    group: "{{ __rspamd_group }}"
    mode: '0640'
  loop: [secrets.conf, senders.json]
  no_log: true
  diff: false

- name: Write the short list of public suffixes
  ansible.builtin.copy:
    content: "{{ rspamd_public_suffixes | join('\n') }}\n"
    dest: /etc/ha-mail/rspamd/suffixes
    owner: root
    group: root
    mode: '0644'
  when: rspamd_public_suffixes | length > 0

- name: Write the configuration of rspamd
  ansible.builtin.template:
    src: rspamd.conf.j2
    dest: /etc/ha-mail/rspamd/rspamd.conf
    owner: root
    group: root
    mode: '0644'
    validate: rspamadm configtest --config=%s

- name: Write the units of rspamd
  ansible.builtin.copy:
    src: units/
    dest: /etc/systemd/system/
    owner: root
    group: root
    mode: '0644'
  register: __rspamd_units

- name: Start rspamd
  ansible.builtin.systemd_service:
    name: rspamd.service
    state: started
    enabled: true
    daemon_reload: true
  when: __rspamd_can_run

- name: Find changes that the running daemons have not read
  mail.ha.unit_outdated_info:
    unit: "{{ item.unit }}"
    files: "{{ item.files }}"
    since: "{{ item.since }}"
  loop:
    - unit: ha-mail-senders.service
      since: start
      files: [/usr/local/lib/ha-mail/sender-lookup, /etc/ha-mail/rspamd/senders.json,
              /etc/systemd/system/ha-mail-senders.service]
    - {unit: rspamd.service, since: start, files: [/etc/systemd/system/rspamd.service]}
    - unit: rspamd.service
      since: reload
      files: [/etc/ha-mail/rspamd/rspamd.conf, /etc/ha-mail/rspamd/secrets.conf, /etc/ha-mail/rspamd/suffixes,
              /etc/ha-mail/rspamd/ha_mail/*]
  loop_control:
    label: "{{ item.unit }} {{ item.since }}"
  register: __rspamd_outdated
  changed_when: __rspamd_outdated.files | length > 0
  notify: Reload or restart rspamd
