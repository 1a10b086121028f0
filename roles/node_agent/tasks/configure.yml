- name: Deploy the maintenance program, which is also the agent
  mail.ha.deploy:
    programs: [maintenance]
    files:
      - {path: /etc/systemd/system/, template: [ha-mail-agent.socket.j2, ha-mail-agent.service.j2]}
    units:
      # The first request starts the service, which also follows a restart of its socket (Requires=).
      - {name: ha-mail-agent.socket, restart_on: [/etc/systemd/system/ha-mail-agent.socket]}
      - name: ha-mail-agent.service
        state: unmanaged
        restart_on: [/usr/local/lib/ha-mail/maintenance, /etc/systemd/system/ha-mail-agent.service*]
