# This layout after it has grown. See inventories/lab/files/fourth-mailserver.yml.
all:
  children:
    site_a:
      hosts:
        mail4:
          ansible_host: "{{ lab_management_prefix }}.24"
          mail_public_address: "{{ lab_rent1_prefix }}.24"
          mail_address: "{{ lab_dmz_prefix }}.24"
          lab_stock: cloud
    mailservers:
      hosts: {mail4: {}}
