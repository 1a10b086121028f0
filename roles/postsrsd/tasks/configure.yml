- name: Deploy or remove postsrsd
  mail.ha.deploy:
    state: "{{ __postsrsd_state | default('present') }}"
    removes: /usr/local/sbin/ha-mail-postsrsd
    packages: "{{ postsrsd_packages }}"
    files:
      # The package's AppArmor profile allows no other path.
      - {path: /etc/, template: postsrsd.secret.j2, mode: '0600', secret: true}
      - {path: /usr/local/sbin/, template: ha-mail-postsrsd.j2, mode: '0755'}
      - {path: /etc/systemd/system/, template: postsrsd.service.j2}
      # From before_packages.yml.
      - {path: /etc/systemd/system/postsrsd.service.d/ha-mail-new.conf, state: absent, prune: true}
    units:
      - name: postsrsd.service
        restart_on: [/etc/postsrsd.secret, /usr/local/sbin/ha-mail-postsrsd, /etc/systemd/system/postsrsd.service]
