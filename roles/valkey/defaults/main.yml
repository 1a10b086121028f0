valkey_packages: [valkey-server]
valkey_proxy_packages: [haproxy]
valkey_max_memory_mib: 128
valkey_down_after_ms: 3000
valkey_further_passwords: {}
