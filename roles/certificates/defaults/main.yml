certificates_packages: [python3-cryptography, openssl]
certificates_authority_name: ha-mail internal CA
certificates_authority_days: 3650
certificates_days: 397
certificates_renew_days: "{{ certificates_days | int // 3 }}"
certificates_further_authorities: []
certificates_cluster_domains: []
certificates_identities: []
certificates_service_names: []
certificates_service_wanted: false
certificates_service_file: ''
certificates_service_key_file: ''
certificates_service_key_type: ''
certificates_service_tlsa: []
certificates_check_tlsa: true
certificates_service_acme_key: ''
