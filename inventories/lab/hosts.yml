# The lab: the smallest site that is N+1, plus `outside`, which stands for the Internet.
# This file drives the containers, Molecule and site.yml alike; it holds addresses, and racks as a site would have them: one machine
# carries the whole lab, but check-redundancy.yml proves on paper that any rack of such a site could go.
all:
  # Not in group_vars, which the layouts of tests/layouts share.
  vars:
    mail_monitoring: true
    mail_internet: true
    mail_archive: >-
      {{ {'enabled': true, 'second_copy': {'location': 'archive@' ~ lab_management_prefix ~ '.41:/'}}
         if lookup('ansible.builtin.env', 'ARCHIVE') == '1' else {'enabled': false} }}
  children:
    site_a:
      hosts:
        lb1: {ansible_host: "{{ lab_management_prefix }}.11", mail_address: "{{ lab_dmz_prefix }}.11", mail_rack: rack1}
        lb2: {ansible_host: "{{ lab_management_prefix }}.12", mail_address: "{{ lab_dmz_prefix }}.12", mail_rack: rack2}
        mail1: {ansible_host: "{{ lab_management_prefix }}.21", mail_address: "{{ lab_dmz_prefix }}.21", mail_rack: rack1}
        mail2: {ansible_host: "{{ lab_management_prefix }}.22", mail_address: "{{ lab_dmz_prefix }}.22", mail_rack: rack2}
        mail3: {ansible_host: "{{ lab_management_prefix }}.23", mail_address: "{{ lab_dmz_prefix }}.23", mail_rack: rack3}
        ops1: {ansible_host: "{{ lab_management_prefix }}.31", mail_address: "{{ lab_dmz_prefix }}.31", mail_rack: rack3}
        fw1:
          ansible_host: "{{ lab_management_prefix }}.3"
          mail_firewall_addresses: {wan: "{{ lab_wan_prefix }}.3", dmz: "{{ lab_dmz_prefix }}.3", sync: "{{ lab_sync_prefix }}.3"}
          mail_rack: rack1
        fw2:
          ansible_host: "{{ lab_management_prefix }}.4"
          mail_firewall_addresses: {wan: "{{ lab_wan_prefix }}.4", dmz: "{{ lab_dmz_prefix }}.4", sync: "{{ lab_sync_prefix }}.4"}
          mail_rack: rack2
    firewalls:
      hosts: {fw1: {}, fw2: {}}
    loadbalancers:
      hosts: {lb1: {}, lb2: {}}
    mailservers:
      hosts: {mail1: {}, mail2: {}, mail3: {}}
    databases:
      hosts: {mail1: {}, mail2: {}, mail3: {}}
    monitors:
      hosts: {ops1: {}, mail3: {}}
    backups:
      hosts: {ops1: {}}
    # Not part of the service: what a real site gets from its provider and the Internet.
    lab_infrastructure:
      hosts:
        outside: {ansible_host: "{{ lab_management_prefix }}.41", lab_wan_address: "{{ lab_wan_prefix }}.41"}
