# issue.yml is idempotent, but starts six modules. This check must cover all that it would change.
- name: Check the key and the certificate of {{ __certificates_item.file }} # noqa: risky-shell-pipe (verify then fails)
  ansible.builtin.shell:
    cmd: |
      set -e
      key={{ __certificates_item.file }}.key crt={{ __certificates_item.file }}.crt
      # The first certificate in ca.crt is that of the CA that signs.
      if openssl x509 -noout -in $crt; then
        openssl x509 -in ca.crt | openssl verify -trusted /dev/stdin -no_check_time $crt >&2 || exit 9
      fi
      # Patroni reads the trusted CAs again only if its own certificate has changed.
      test $crt != node.crt -o ! ca.crt -nt $crt || exit 8
      test "$(stat -c '%U %G %a' $key) $(stat -c %a $crt)" = 'root {{ __certificates_item.group }} 640 644'
      {{ __certificates_not_due }} $crt >&2
      openssl verify -trusted ca.crt -purpose {{ __certificates_purpose }} $crt >&2
      test "$(openssl x509 -pubkey -in $crt)" = "$(openssl pkey -pubout -passin pass: -in $key; cat $crt)"
      cat $crt
    chdir: "{{ __certificates_dir }}"
  register: __certificates_valid
  changed_when: false
  failed_when: false
  check_mode: false

# A new CA comes with new keys, because a holder of the old CA's key may have had those too.
- name: Issue the certificate of {{ __certificates_item.file }}
  ansible.builtin.include_tasks:
    file: "{{ 'replace_key' if __certificates_valid.rc | default(1) == 9 else 'issue' }}.yml"
  when: >-
    __certificates_valid.rc | default(1) != 0
    or __certificates_dir ~ '/ca.crt' in __certificates_deployed.paths and ansible_check_mode
    or (__certificates_valid.stdout | community.crypto.x509_certificate_info).subject_alt_name
       != __certificates_alt_names
