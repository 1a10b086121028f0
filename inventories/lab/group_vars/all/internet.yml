# With mail_internet, `outside` is the DNS root and the ACME server: see lab/internet/README.md.
mail_acme_directory: https://acme.test/dir
lab_trust_anchor_file: "{{ mail_secrets_dir }}/internet/root.ds"
unbound_trust_anchor: "{{ lookup('ansible.builtin.file', lab_trust_anchor_file) if lab_trust_anchor_file is file else '' }}"
# For layouts without mail_nameservers, whose mail servers resolve from the root.
unbound_root_servers: ["{{ lab_management_prefix }}.41"]
