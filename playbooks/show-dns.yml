# Prints the DNS records that the site needs (docs/going-live.md). Connects to no host, so it works before any node
# exists. It creates the keys that the records announce, if mail_secrets_dir does not have them yet.
#   -e show_dns_format=json                  JSON instead of a zone file
#   -e show_dns_domain=example.org           only the records at and below this name
#   -e show_dns_file=PATH                    write them to this file instead
- name: Check the command line
  ansible.builtin.import_playbook: check-limit.yml

# Without "connection: local", so that the inventory is checked first.
- name: Show the DNS records
  hosts: localhost
  gather_facts: false
  vars:
    ansible_become: false
    __show_dns_domain: "{{ show_dns_domain | default('') }}"
    __show_dns_records: "{{ __show_dns_site | mail.ha.dns_records(__show_dns_domain) }}"
    __show_dns_text: >-
      {{ {'records': __show_dns_records, 'warnings': __show_dns_site.warnings} | to_nice_json(sort_keys=false)
         if show_dns_format | default('zone') == 'json'
         else __show_dns_site | mail.ha.dns_zone_file(__show_dns_domain) }}
  tasks:
    - name: Refuse a format that does not exist
      ansible.builtin.assert:
        that: show_dns_format | default('zone') in ['zone', 'json']
        quiet: true
        fail_msg: >-
          show_dns_format: found '{{ show_dns_format | default('zone') }}', expected zone or json; give one of them.

    - name: Refuse check mode
      ansible.builtin.assert:
        that: not ansible_check_mode
        quiet: true
        fail_msg: Found --check, expected none, because it would print new keys without saving them; leave it out.

    # Saved as a fact, because a variable would be calculated again at every use.
    - name: Collect the names, addresses and public keys
      ansible.builtin.set_fact:
        __show_dns_site: "{{ __dns_site }}"

    - name: Refuse a domain that has no records
      ansible.builtin.assert:
        that: not __show_dns_domain or __show_dns_records | length > 0
        quiet: true
        fail_msg: >-
          show_dns_domain: found '{{ __show_dns_domain }}', expected an enabled domain of mail_domains or the zone of
          {{ mail_service_name }}; correct it.

    - name: Show the records
      mail.ha.show:
        text: "{{ __show_dns_text }}"
      when: not show_dns_file | default('')

    - name: Write the records to the file
      ansible.builtin.copy:
        content: "{{ __show_dns_text }}"
        dest: "{{ [lookup('ansible.builtin.env', 'PWD'), show_dns_file | expanduser] | path_join }}"
        mode: '0644'
      when: show_dns_file | default('') | length > 0
