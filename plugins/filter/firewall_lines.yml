DOCUMENTATION:
  name: firewall_lines
  short_description: Write the policy of the firewall pair for a platform
  version_added: 0.6.0
  author: ha-mail
  description:
    - Returns the lines that M(mail.ha.firewall_config) would send to such a device, without those that only one member has.
    - A zone without an interface is an error.
  positional: platform, interfaces
  options:
    _input:
      description: What the filter P(mail.ha.firewall_policy#filter) returns, without problems.
      type: dict
      required: true
    platform:
      description: Platform of the device, as netmiko names it.
      type: str
      choices: [cisco_asa, fortinet, juniper_junos, linux, vyos]
      required: true
    interfaces:
      description: Interface or zone of the device for each zone of the policy, or a list of interfaces for uplinks.
      type: dict
      required: true

EXAMPLES: |
  lines: "{{ policy | mail.ha.firewall_lines('vyos', {'wan': 'eth1', 'dmz': 'eth2'}) }}"

RETURN:
  _value:
    description: Lines. Those that begin with C(note:) say where the platform cannot do what the policy asks.
    type: list
    elements: str
