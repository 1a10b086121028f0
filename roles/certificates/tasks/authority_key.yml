# Checked here, because the tasks that use the key have no_log, which would hide the reason of a failure.
- name: Check that the CA key can be read
  ansible.builtin.assert:
    that: lookup('mail.ha.secret', __certificates_ca_key, make=false) is match('-----BEGIN .*PRIVATE KEY')
    fail_msg: >-
      '{{ __certificates_ca_key }}' holds no private key in PEM form, expected that of ca.crt beside it; restore it from
      a backup.
    quiet: true
