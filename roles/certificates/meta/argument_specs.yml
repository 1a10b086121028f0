argument_specs:
  main:
    short_description: An internal certificate authority, one certificate per node, and the certificate of the service
    options:
      certificates_packages:
        type: list
        elements: str
        description: Debian packages of this role. The Python library creates the keys on the node, so that they never leave it.
      certificates_authority_dir:
        type: str
        required: true
        description:
          - >-
            Directory on the control node that holds the CA (ca.key, ca.crt). Created at the first run. Both may be
            encrypted with ansible-vault.
      certificates_authority_name:
        type: str
        description: Common name of the CA.
      certificates_authority_days:
        type: int
        description: Lifetime of the CA's certificate in days.
      certificates_days:
        type: int
        description: Days for which a node's certificate is valid. Browsers accept at most 397.
      certificates_renew_days:
        type: int
        description: >-
          A certificate is renewed when it has fewer days left than this; by default a third of its lifetime.
      certificates_node_names:
        type: list
        elements: str
        required: true
        description: DNS names of the node's certificate, its own and those of the seats it may hold.
      certificates_node_addresses:
        type: list
        elements: str
        required: true
        description: IPv4 and IPv6 addresses of the node's certificate.
      certificates_further_authorities:
        type: list
        elements: str
        default: []
        description: Certificates in PEM form that nodes trust beside that of the CA, during its rotation.
      certificates_cluster_domains:
        type: list
        elements: str
        default: []
        description: The domains of all names of all nodes. nodes-ca.crt is valid only for these, or for any if empty.
      certificates_identities:
        type: list
        elements: dict
        default: []
        description: Further certificates, for daemons that must not have the node's key.
        options:
          file: {type: str, required: true, description: 'The name of its files, without .key and .crt.'}
          group: {type: str, required: true, description: The system group that may read its key.}
          usage: {type: str, required: true, choices: [serverAuth, clientAuth], description: Its only use.}
          names: {type: list, elements: str, required: true, description: DNS names.}
          addresses: {type: list, elements: str, required: true, description: IP addresses.}
      certificates_service_names:
        type: list
        elements: str
        description: DNS names of the service's certificate, the one that mail clients see.
      certificates_service_wanted:
        type: bool
        description: Whether this node serves the service's certificate.
      certificates_service_file:
        type: str
        description:
          - >-
            PEM file on the control node with the public certificate and its chain. If empty, the internal CA issues
            one.
      certificates_service_key_file:
        type: str
        description: PEM file on the control node with the key of C(certificates_service_file); may be encrypted with ansible-vault.
      certificates_service_key_type:
        type: str
        choices: ['', rsa, ecdsa]
        description: >-
          Type of the key in a service certificate of the internal CA. If empty, an existing key stays and a new one is
          RSA.
      certificates_service_tlsa:
        type: list
        elements: str
        description: TLSA digests of the current service key and of the next. The following run refuses any other key.
      certificates_check_tlsa:
        type: bool
        default: true
        description: Whether a run refuses to install or remove an ACME key against the TLSA records in DNS.
      certificates_service_acme_key:
        type: str
        description: >-
          Private key in PEM form for which role acme orders the service's certificate. If set, a valid certificate of
          another CA is never replaced.
