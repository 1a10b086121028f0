# Without update-ca-certificates, which is slow on all nodes at once. A later run of it keeps the root.
- name: Add the lab's public CA to the system's trust store
  ansible.builtin.shell:
    # The second line of a certificate holds its serial number.
    cmd: |
      set -e
      root=/usr/local/share/ca-certificates/lab-internet.crt
      cat >$root
      ! grep -qF "$(sed -n 2p $root)" /etc/ssl/certs/ca-certificates.crt || exit 0
      ln -sfv $root "/etc/ssl/certs/$(openssl x509 -noout -hash -in $root).0"
      cat $root >>/etc/ssl/certs/ca-certificates.crt
    stdin: "{{ lookup('ansible.builtin.file', mail_secrets_dir ~ '/internet/roots.crt') }}"
  register: __lab_trust
  changed_when: __lab_trust.stdout != ''
