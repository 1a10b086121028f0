# One task for both instances, because a start or reload of haproxy.service also reaches ha-mail-web.service.
- name: Deploy HAProxy
  mail.ha.deploy:
    state: "{{ __haproxy_state | default('present') }}"
    removes: /usr/local/lib/ha-mail/haproxy-reload
    packages: "{{ haproxy_packages }}"
    files:
      - {path: /usr/local/lib/ha-mail, state: directory}
      - {path: /usr/local/lib/ha-mail/, src: haproxy-reload, mode: '0755'}
      - {path: /etc/systemd/system/haproxy.service.d, state: directory, purge: true}
      - {path: /etc/systemd/system/haproxy.service.d/, src: override.conf}
      - {path: /etc/haproxy/, template: haproxy.cfg.j2, validate: haproxy -c -f %s, keep: true}
      # The certificates are never removed, because a CA limits how often it issues them.
      - {path: /etc/ha-mail/tls/web, state: directory, mode: '0700', when: "{{ haproxy_web }}"}
      - {path: /etc/systemd/system/, src: ha-mail-web.service, state: "{{ __haproxy_web_state }}"}
      - {path: /usr/local/lib/ha-mail/, src: haproxy-web, mode: '0755', state: "{{ __haproxy_web_state }}"}
      - {path: /etc/haproxy/, template: web.cfg.j2, validate: haproxy -c -f %s, state: "{{ __haproxy_web_state }}"}
      - path: /etc/ha-mail/tls/reload.d/haproxy
        src: web-reload-hook
        mode: '0755'
        state: "{{ __haproxy_web_state }}"
    units:
      # A reload keeps sessions and VIPs, so all load balancers may do it at the same time.
      - {name: haproxy.service, reload_on: [/etc/haproxy/haproxy.cfg]}
      - name: ha-mail-web.service
        state: "{{ 'started' if haproxy_web else 'stopped' }}"
        restart_on: [/etc/systemd/system/ha-mail-web.service]
        reload_on: [/etc/haproxy/web.cfg, /etc/ha-mail/tls/web/*.pem]
  vars:
    __haproxy_web_state: "{{ 'present' if haproxy_web else 'absent' }}"
