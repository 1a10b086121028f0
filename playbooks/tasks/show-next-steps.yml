# The last screen of a build, for a play on localhost. It names the files that hold passwords and reads none of them.
- name: Show how to log in and what to do next
  mail.ha.show:
    text: "{{ lookup('ansible.builtin.template', 'next-steps.txt.j2') }}"
  vars:
    __next_lists:
      mail_domains: "{{ mail_domains | default([], true) | mail.ha.canonical }}"
      mail_accounts: "{{ mail_accounts | default([], true) | mail.ha.canonical }}"
    __next_address: "{{ __next_lists | mail.ha.usual_postmaster }}"
    __next_generated: "{{ __next_address in __next_lists.mail_accounts | mail.ha.needs_password }}"
    __next_password_file: "{{ mail_secrets_dir }}/accounts/{{ __next_address }}"
    __next_ca_file: "{{ certificates_authority_dir }}/ca.crt"
    __next_encrypted: >-
      {{ (__next_password_file is ansible.builtin.vaulted_file) if __next_password_file is file
         else mail_secrets_encrypted | default(false) | bool }}
    __next_domains: >-
      {{ __next_lists.mail_domains | map(attribute='name')
         | reject('in', __next_lists.mail_domains | selectattr('state', 'defined') | selectattr('state', 'eq', 'absent')
                        | map(attribute='name')) | list }}
    __next_senders: >-
      {{ groups['mailservers'] | map('extract', hostvars) | map(attribute='mail_public_address', default='')
         | select | list + groups['mailservers'] | map('extract', __next_ipv6) | select | list }}
    __next_ipv6: >-
      {{ dict(groups['all'] | zip(groups['all'] | map('extract', hostvars)
                                  | map(attribute='mail_public_address6', default=''))) }}
    __next_helo_name: "{{ hostvars[groups['mailservers'] | first].postfix_helo_name }}"
    __next_paged: >-
      {{ 'page' in mail_alert_receivers | default([], true) | map(attribute='levels', default=[])
                   | map('default', ['page'], true) | flatten }}
    __next_command: ansible-playbook -i {{ ansible_inventory_sources | map('quote') | join(' -i ') }}
  when: not ansible_check_mode
