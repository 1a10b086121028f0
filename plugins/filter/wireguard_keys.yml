DOCUMENTATION:
  name: wireguard_keys
  short_description: Derive the WireGuard key pair of a host
  version_added: 0.14.0
  author: ha-mail
  description: The private key is an HMAC-SHA256 of the host's name under the site's secret.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: secret
  options:
    _input:
      description: Name of the host.
      type: str
      required: true
    secret:
      description: A random secret of the site.
      type: str
      required: true

EXAMPLES: |
  public_key: "{{ (inventory_hostname | mail.ha.wireguard_keys(overlay_secret)).public }}"

RETURN:
  _value:
    description: C(private) and C(public), in base64.
    type: dict
