# Renews the internal certificates that are due, and changes nothing else. It needs only ssh, so it
# also works after they have expired. The daemons reload, and the node stays in service.
- name: Find the certificates that are due
  ansible.builtin.import_tasks: due.yml

- name: Prepare the renewal
  when: __certificates_due | length > 0
  block:
    - name: Check the CA key
      ansible.builtin.import_tasks: authority_key.yml

    # The other nodes would reject certificates of another authority. The first one in ca.crt signs.
    - name: Check that the node trusts the CA of the control node
      ansible.builtin.assert:
        that: >-
          (__certificates_files['ca.crt'] | community.crypto.x509_certificate_info).public_key
          == (lookup('mail.ha.secret', __certificates_ca_crt, make=false)
              | community.crypto.x509_certificate_info).public_key
        fail_msg: >-
          {{ inventory_hostname }} trusts another CA than '{{ __certificates_ca_crt }}', expected the same;
          restore the site's secrets from a backup. If the CA was replaced on purpose, see docs/secrets.md.
        quiet: true

    - name: Show the certificates that are due
      mail.ha.show:
        text: >-
          {{ 'Would renew' if ansible_check_mode else 'Renewing' }} on {{ inventory_hostname }}, which stays in service:
          {{ __certificates_due.values() | join(', ') }}.

- name: Finish an interrupted reload
  ansible.builtin.import_tasks: request_reload.yml
  when: "'reload-pending' in __certificates_files"

- name: Renew the certificate of the node
  ansible.builtin.import_tasks: sign.yml
  vars:
    __certificates_item: "{{ __certificates_node }}"
  when: "'node.crt' in __certificates_due"

- name: Renew the certificates of single daemons
  ansible.builtin.include_tasks: sign.yml
  loop: "{{ __certificates_identity_names }}"
  loop_control:
    loop_var: __certificates_name
  vars:
    __certificates_item: "{{ __certificates_identity }}"
  when: __certificates_name ~ '.crt' in __certificates_due

- name: Renew the certificate of the service
  ansible.builtin.import_tasks: sign.yml
  vars:
    __certificates_item: "{{ __certificates_service }}"
  when: "'service.crt' in __certificates_due"

- name: Reload the daemons now
  ansible.builtin.meta: flush_handlers
