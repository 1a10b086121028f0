DOCUMENTATION:
  name: certificate_report
  short_description: List all served certificates by the day on which they end
  version_added: 0.13.0
  author: ha-mail
  description: Puts together what M(mail.ha.certificate_served_info) found from several hosts. A certificate that is served at several places is listed once.
  notes:
    - Internal. This filter serves the playbooks and roles of this collection; do not use it in new code of your own.
  positional: hostvars, ports, authority
  options:
    _input:
      description: The names of the variables in which the results were registered, with the hosts that asked.
      type: dict
      required: true
    hostvars:
      description: The variables of all hosts.
      type: dict
      required: true
    ports:
      description: Ports by the name of their service.
      type: dict
      required: true
    authority:
      description:
        - What M(community.crypto.x509_certificate_info) returned for the authority that signs the nodes' certificates, to list it too.
        - Left out if it has no C(not_after).
      type: dict

EXAMPLES: |
  report: "{{ {'served': groups['loadbalancers']} | mail.ha.certificate_report(hostvars, mail_ports) }}"

RETURN:
  _value:
    description:
      - C(certificates) with C(names), C(not_after), C(days_left), C(served) (services by node) and C(wrong), the one that ends first before all others.
      - C(unread), places where no certificate could be read; C(problems), one sentence for each; and C(text), a table for a terminal.
    type: dict
