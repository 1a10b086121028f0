upgrade_reboot_timeout: 900
upgrade_lock: ''
upgrade_window: ''
