postsrsd_domain: "{{ postfix_service_name }}"
postsrsd_ports: "{{ mail_ports }}"
# Nodes know the next secret in advance, so one that misses a rotation still accepts the new addresses.
postsrsd_secrets: >-
  {{ query('mail.ha.secret', *([mail_secrets_dir ~ '/srs/'] | product(__postsrsd_generations) | map('join')))
     if __internet else [] }}
__postsrsd_generations: "{{ [0, 1, -1] | product([postsrsd_generation | default(1) | int]) | map('sum') | list }}"

__postsrsd_registers:
  - groups: [mailservers]
    enabled: "{{ __internet }}"
    commands:
      - name: postsrsd
        argv: [timeout, "5", /usr/local/sbin/ha-mail-postsrsd, check]
        remedy: Forwards and their bounces wait. Look at "journalctl -u postsrsd".
    drift:
      packages: [postsrsd]
