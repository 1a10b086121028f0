# Each role whose daemon serves a certificate installs a hook in that directory.
- name: Reload certificates
  ansible.builtin.shell:
    cmd: run-parts --exit-on-error "$PWD/reload.d" && rm -f reload-pending
    chdir: "{{ __certificates_dir }}"
  changed_when: true
  # Some hooks restart a daemon, whose peers then have to be up.
  throttle: 1
