DOCUMENTATION:
  name: firewall_policy
  short_description: Make the policy of the firewall pair
  version_added: 0.3.0
  author: ha-mail
  description:
    - The rules of the site come first, then the connections of the service from one zone to another.
    - Mistakes in the input are listed in C(problems). Do not use a policy that has any.
  positional: site, groups, hostvars
  options:
    _input:
      description: Flows of the service, with C(name), C(from), C(to), C(ports), C(protocol), C(at), C(limit) and C(words).
      type: list
      elements: dict
      required: true
    site:
      description: >-
        C(zones), C(rules) and C(nat) as in C(mail_firewall), the list C(admin_networks), and the list C(vips) with C(address) and C(address6).
      type: dict
      required: true
    groups:
      description: The groups of the inventory.
      type: dict
      required: true
    hostvars:
      description: The variables of all hosts.
      type: dict
      required: true

EXAMPLES: |
  policy: "{{ mail_service_catalogue | mail.ha.firewall_policy(site, groups, hostvars) }}"

RETURN:
  _value:
    description: >-
      C(zones), C(rules) in the order in which they are tried, C(nat), C(direct) with the names of flows that pass no firewall, C(notes) about
      rules that may be a mistake, C(problems).
    type: dict
