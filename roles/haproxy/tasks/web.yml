- name: Create the directory of the web certificates
  ansible.builtin.file:
    path: /etc/ha-mail/tls/web
    state: directory
    owner: root
    group: root
    mode: '0700'

- name: Install the unit of the web instance and its scripts
  ansible.builtin.copy:
    src: "{{ __haproxy_file.src }}"
    dest: "{{ __haproxy_file.dest }}"
    owner: root
    group: root
    mode: "{{ __haproxy_file.mode }}"
  loop:
    - {src: ha-mail-web.service, dest: /etc/systemd/system/ha-mail-web.service, mode: '0644'}
    - {src: haproxy-web, dest: /usr/local/lib/ha-mail/haproxy-web, mode: '0755'}
    - {src: web-reload-hook, dest: /etc/ha-mail/tls/reload.d/haproxy, mode: '0755'}
  loop_control:
    loop_var: __haproxy_file
  register: __haproxy_web_files

- name: Write the configuration of the web instance
  ansible.builtin.template:
    src: web.cfg.j2
    dest: /etc/haproxy/web.cfg
    owner: root
    group: root
    mode: '0644'
    validate: haproxy -c -f %s
  notify: Reload haproxy's web instance

- name: Start the web instance
  ansible.builtin.systemd_service:
    name: ha-mail-web.service
    state: "{{ 'restarted' if __haproxy_web_files.results[0] is changed else 'started' }}"
    enabled: true
    daemon_reload: true
  register: __haproxy_web_started
  when: not ansible_check_mode or __haproxy_web_files is not changed

- name: Find changes that the web instance has not read
  mail.ha.unit_outdated_info:
    unit: ha-mail-web.service
    files: [/etc/haproxy/web.cfg, /etc/ha-mail/tls/web/*.pem]
  register: __haproxy_web_outdated
  changed_when: __haproxy_web_outdated.files | length > 0
  when: __haproxy_web_started is not changed
  notify: Reload haproxy's web instance
