# Internal: what site.yml removes once the mail daemons have stopped using it, and so not in a run with --tags.
- name: Remove what Internet mail, a second site or a witness has left
  hosts: loadbalancers:mailservers:databases
  gather_facts: false
  vars:
    __site_daemons_current: "{{ ansible_skip_tags | intersect(['postfix', 'dovecot', 'rspamd']) | length == 0 }}"
    __site_leaves: "{{ __site_leaving.stdout | default('') == 'leaves' and 'all' in ansible_run_tags }}"
  roles:
    - role: remove
      remove_roles: >-
        {{ ['acme'] + (['clamav'] if __is_mailserver else [])
           + (['dns_check', 'mta_sts', 'postsrsd', 'rspamd', 'unbound'] if __is_mailserver and not __internet else [])
           + ([] if __internet else ['valkey']) }}
      remove_when: "{{ __site_daemons_current }}"
    - role: remove
      remove_roles: >-
        {{ (['site_agent'] if __site_leaves and not ansible_skip_tags else [])
           + (['witness'] if __site_leaves or __two_sites and not __witnessed else []) }}
      remove_always: "{{ __site_leaves }}"
      remove_when: "{{ group_names | intersect(['mailservers', 'databases']) | length > 0 }}"
