# The packages' own units would listen on all addresses without a password.
- name: Write the units of the monitor
  mail.ha.deploy:
    files:
      - {path: /etc/systemd/system/, template: '{item}.j2', each: "{{ __monitoring_units }}"}
  when: not ansible_check_mode # configure.yml reports them
