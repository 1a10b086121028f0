# The lab with the servers of lab/old-servers, which are on `outside`.
all:
  vars:
    mail_import:
      host: "{{ lab_wan_prefix }}.41"
      ca: &certificate "{{ lookup('ansible.builtin.file', mail_secrets_dir ~ '/old-servers.crt') }}"
      master_user: master
      master_password: lab master
      relay_port: 2525
    mail_password_page: {enabled: true}
    mail_ldap:
      servers: ["{{ lab_wan_prefix }}.41", "{{ lab_management_prefix }}.41"]
      ca: *certificate
      bind_dn: cn=reader,dc=lab
      # With the characters that Dovecot's configuration treats specially.
      bind_password: 'lab "reader" #1 $HOME \ %{user}'
      base: dc=lab
      disable_limit: 3
      interval_minutes: 60
