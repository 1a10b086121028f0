# One node at a time, because a node accepts no mail without these daemons.
- name: Restart ha-mail-senders
  ansible.builtin.systemd_service:
    name: ha-mail-senders.service
    state: restarted
  throttle: 1

- name: Restart rspamd
  ansible.builtin.systemd_service:
    name: rspamd.service
    state: restarted
  throttle: 1

# The signal returns at once, and the old workers answer until the main process has read everything.
- name: Reload rspamd # noqa: risky-shell-pipe (no worker is no new worker)
  ansible.builtin.shell: |
    main=$(systemctl show --value --property=MainPID rspamd.service)
    [ "$main" != 0 ] || exec systemctl start rspamd.service
    old=$(pgrep --parent "$main")
    systemctl reload rspamd.service || exit
    for attempt in $(seq 600); do
      ! pgrep --parent "$main" | grep -qvxF "$old" || exit 0
      [ -e "/proc/$main" ] || exit 0 # restarted, with the new files
      sleep 0.2
    done
    echo 'rspamd has started no new worker within 120 s. See "journalctl -u rspamd".' >&2
    exit 1
  changed_when: true
  throttle: 1
