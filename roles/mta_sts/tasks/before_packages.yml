# The package serves as a library. Its own daemon would override DANE.
- name: Mask the daemon of postfix-mta-sts-resolver
  mail.ha.deploy:
    files:
      - {path: /etc/systemd/system/postfix-mta-sts-resolver.service, link: /dev/null}
