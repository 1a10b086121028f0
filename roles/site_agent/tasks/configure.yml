- name: Install the site agent
  mail.ha.deploy:
    packages: "{{ site_agent_packages }}"
    programs: [site]

# It compares the new settings with the installed ones, so it must run before they are replaced.
- name: Prepare etcd for the settings
  ansible.builtin.import_tasks: initialize.yml

- name: Deploy the site agent
  mail.ha.deploy:
    groups: [{name: ha-mail-tls}]
    users:
      - {name: ha-mail-tunnel, home: /nonexistent, shell: /usr/sbin/nologin, when: "{{ __site_agent_is_mailserver }}"}
    files:
      - path: /etc/ha-mail/site.json
        content: >-
          {{ __site_agent_settings
             | combine({'dns': site_agent_dns} if inventory_hostname in site_agent_own.databases else {})
             | to_nice_json }}
        mode: '0600'
        secret: true
      - {path: /etc/ha-mail/tls/reload.d/site, src: tls-reload, mode: '0755'}
      - {path: /etc/systemd/system/, src: ha-mail-site.service}
      - {path: /etc/ha-mail/site-tunnel.conf, template: tunnel.conf.j2, when: "{{ __site_agent_is_mailserver }}"}
      - {path: /etc/systemd/system/, src: ha-mail-site-tunnel.service, when: "{{ __site_agent_is_mailserver }}"}
    units:
      # All nodes may restart it at once: a ticket outlasts the restart.
      - name: ha-mail-site.service
        restart_on:
          - /etc/ha-mail/site.json
          - /etc/ha-mail/tls/ca.crt
          - /etc/systemd/system/ha-mail-site.service
          - "{{ __site_agent_program }}"
      - name: ha-mail-site-tunnel.service
        restart_on: [/etc/ha-mail/site-tunnel.conf, /etc/systemd/system/ha-mail-site-tunnel.service]
        when: "{{ __site_agent_is_mailserver }}"
