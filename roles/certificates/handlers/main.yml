# Each role whose daemon serves a certificate installs a hook in that directory.
- name: Reload certificates
  ansible.builtin.command: run-parts --exit-on-error {{ __certificates_dir }}/reload.d
  changed_when: true
