# issue.yml is idempotent, but starts six modules. This check must cover all that it would change.
- name: Check the key and the certificate of {{ __certificates_item.file }}
  ansible.builtin.shell:
    cmd: |
      set -e
      key={{ __certificates_item.file }}.key crt={{ __certificates_item.file }}.crt
      test "$(stat -c '%U %G %a' $key) $(stat -c %a $crt)" = 'root ha-mail-tls 640 644'
      {{ __certificates_not_due }} $crt >&2
      openssl verify -trusted ca.crt -purpose sslclient $crt >&2
      test "$(openssl x509 -pubkey -in $crt)" = "$(openssl pkey -pubout -passin pass: -in $key; cat $crt)"
      cat $crt
    chdir: "{{ __certificates_dir }}"
  register: __certificates_valid
  changed_when: false
  failed_when: false
  check_mode: false

- name: Issue the certificate of {{ __certificates_item.file }}
  ansible.builtin.include_tasks: issue.yml
  when: >-
    __certificates_valid.rc | default(1) != 0
    or __certificates_dir ~ '/ca.crt' in __certificates_deployed.paths
    or (__certificates_valid.stdout | community.crypto.x509_certificate_info).subject_alt_name
       != __certificates_alt_names
