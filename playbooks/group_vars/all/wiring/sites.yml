# The two sites of mail_sites, as this inventory sees them. Which one is active is state: role site_agent keeps it.
__two_sites: "{{ mail_sites | default([], true) | length > 0 }}"
__site: "{{ mail_sites | selectattr('name', 'in', groups) | first if __two_sites else {} }}"
__far_site: "{{ mail_sites | rejectattr('name', 'in', groups) | first if __two_sites else {} }}"
# As [{name, address, fqdn}], sorted by name.
__far_mailservers: "{{ __far_site.mailservers | default({}) | mail.ha.named_addresses(mail_internal_domain) }}"
__far_databases: "{{ __far_site.databases | default({}) | mail.ha.named_addresses(mail_internal_domain) }}"
__far_nodes: "{{ (__far_mailservers + __far_databases) | unique }}"
__far_seats: "{{ __far_site.seats | default({}) | mail.ha.named_addresses(mail_internal_domain) }}"
__witnessed: "{{ __two_sites and mail_witness | default({}, true) | length > 0 }}"
# The members of the etcd that the sites share with the witness: the first database node of each site, and the witness.
__witness_members: >-
  {{ mail_sites | sort(attribute='name') | map(attribute='databases')
     | map('mail.ha.named_addresses', mail_internal_domain) | map('first') | list
     + {mail_witness.name: mail_witness.address} | mail.ha.named_addresses(mail_internal_domain)
     if __witnessed else [] }}
# What both inventories must have in common.
__sites_shared: "{{ __sites_shared_always | combine(__sites_shared_internet if __internet else {}) }}"
__sites_shared_always:
  mail_sites: "{{ mail_sites | default([]) | to_json(sort_keys=true) | hash('sha256') }}"
  mail_witness: "{{ mail_witness | default({}, true) | to_json(sort_keys=true) | hash('sha256') }}"
  mail_secrets_dir: "{{ mail_secrets_dir | expanduser | realpath | hash('sha256') }}"
  mail_internal_domain: "{{ mail_internal_domain | hash('sha256') }}"
  mail_service_name: "{{ mail_service_name | hash('sha256') }}"
  mail_objectives: "{{ __objectives.objectives | to_json(sort_keys=true) | hash('sha256') }}"
  mail_internet: "{{ __internet }}"
# One set of DKIM and TLSA records serves both sites, and either may get the bounce of a forward.
__sites_shared_internet:
  mail_dkim_selectors: "{{ rspamd_dkim_selectors | sort }}"
  postsrsd_generation: "{{ hostvars[groups['mailservers'] | first].postsrsd_generation | default(1) | int }}"
  mail_acme: "{{ __acme }}"
  mail_acme_key_number: "{{ __acme_key_number if __acme_service else 1 }}"
  mail_service_certificate_file: "{{ __acme and not __acme_service }}"

# For the removal of a site or the witness, which asks the nodes what they have, because the inventory may have changed.
__site_program: "{{ __site_root | default('') }}/usr/local/lib/ha-mail/site"
__site_settings_file: "{{ __site_root | default('') }}/etc/ha-mail/site.json"
# Shell conditions. The second one: the node has the other site, or with two sites the witness.
__site_has_witness: >-
  grep -qs '"witness": \[$' {{ __site_settings_file }}
__site_has_lost_place: "{{ __site_has_witness if __two_sites else 'test -e ' ~ __site_settings_file }}"
# The nodes of this run for which it was true.
__site_leavers: >-
  {{ (groups['databases'] + groups['mailservers']) | unique | map('extract', hostvars)
     | selectattr('__site_leaving.stdout', 'defined') | selectattr('__site_leaving.stdout', 'equalto', 'leaves')
     | map(attribute='inventory_hostname') | list }}
