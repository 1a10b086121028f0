- name: Deploy the overlay network
  mail.ha.deploy:
    packages: "{{ overlay_packages }}"
    programs: [overlay]
    files:
      - {path: /etc/ha-mail/overlay, state: directory}
      - {path: /etc/systemd/system/, src: [ha-mail-wireguard.service, ha-mail-overlay.service]}
      - {path: /etc/ha-mail/overlay/settings.json, content: "{{ __overlay_settings | to_nice_json }}\n"}
      - {path: /etc/ha-mail/overlay/, template: filter.nft.j2, validate: /usr/sbin/nft -c -f %s}
      - {path: /etc/ha-mail/overlay/, template: wireguard.conf.j2, mode: '0600', secret: true}
    units:
      - name: ha-mail-overlay.service
        restart_on:
          - /etc/ha-mail/overlay/*
          - /etc/systemd/system/ha-mail-overlay.service
          - /etc/systemd/system/ha-mail-wireguard.service
          - /usr/local/lib/ha-mail/overlay
    probes:
      - >-
        for address in {{ overlay_served_addresses | map('quote') | join(' ') }};
        do ip -oneline address show to "$address" | grep -q . || exit 1; done
