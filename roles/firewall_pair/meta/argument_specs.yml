argument_specs:
  main:
    short_description: Policy of one member of a firewall pair, over SSH
    description:
      - Works on devices without Python, over the connection P(mail.ha.netmiko#connection). Other modules cannot be used on them.
      - On Linux it also sets up the failover between the two members. Appliances have this built in; set it up there with their own tools.
    author: ha-mail
    options:
      firewall_pair_platform:
        type: str
        choices: [cisco_asa, fortinet, juniper_junos, linux, vyos]
        required: true
        description: Kind of device, as netmiko names it.
      firewall_pair_version:
        type: str
        description: Beginning of the software version that the device must have. If empty, any version is accepted.
      firewall_pair_policy:
        type: dict
        required: true
        description: The policy, as returned by the filter P(mail.ha.firewall_policy#filter).
      firewall_pair_interfaces:
        type: dict
        description: >-
          For each zone of the policy its name on the device: an interface, or on some platforms a zone. On Linux the Internet may have a list: the
          interfaces of its uplinks in the order of O(firewall_pair_uplinks).
      firewall_pair_deadline:
        type: int
        description: Seconds after which the device rolls back a change unless it was confirmed over a new login.
      firewall_pair_state:
        type: str
        choices: [present, armed, confirmed, reverted]
        description: How far the change is made, as in M(mail.ha.firewall_config). With any value but C(present), a later task has to finish it.
      firewall_pair_most_sessions:
        type: int
        description: >-
          FortiOS only. If the pair carries more sessions than this, its policy is not changed. FortiOS rolls back an
          unconfirmed change by a restart of both members, which ends all sessions and is minutes without traffic. Raise
          it if you accept that, or make the change when fewer are open.
      firewall_pair_members:
        type: list
        elements: str
        required: true
        description: Both members, by their names in the inventory.
      firewall_pair_prober:
        type: str
        required: true
        description: >-
          Host that opens SMTP sessions while mail.ha.roll_firewalls changes the members. It should be outside of the
          firewalls; otherwise C(localhost).
      firewall_pair_services:
        type: list
        elements: str
        required: true
        description: Addresses of the service to which these sessions are opened, on port 25.
      firewall_pair_patience:
        type: int
        description: >-
          Timeout in seconds for a reply in the prober's SMTP sessions, including the switchover. It must exceed
          postscreen's greeting delay.
      firewall_pair_packages:
        type: list
        elements: str
        description: Linux only. Debian packages of a member, besides python3.
      firewall_pair_local:
        type: list
        elements: dict
        description: Linux only. Rules for traffic to the firewall itself, as returned by the filter P(mail.ha.firewall_local_rules#filter).
        options:
          name:
            type: str
            required: true
            description: What the rule is for.
          protocol:
            type: str
            choices: [tcp, udp, vrrp]
            required: true
            description: Protocol; vrrp has no ports.
          ports:
            type: list
            elements: int
            description: Ports.
          sources4:
            type: list
            elements: str
            description: IPv4 addresses and networks that may connect.
          sources6:
            type: list
            elements: str
            description: The same for IPv6.
          device:
            type: str
            description: Interface on which this traffic arrives; on others it is dropped. If empty, any interface.
      firewall_pair_sides:
        type: list
        elements: dict
        description: Linux only. Networks in which the pair has a shared address, as returned by the filter P(mail.ha.firewall_sides#filter).
        options:
          name:
            type: str
            required: true
            description: Name of the side; letters, digits and underscores.
          device:
            type: str
            required: true
            description: Interface.
          address:
            type: str
            required: true
            description: Address of this member itself.
          peer:
            type: str
            required: true
            description: Address of the other member.
          vrid:
            type: int
            required: true
            description: VRRP virtual router identifier, 1 to 255, unique in its network.
          virtual:
            type: list
            elements: str
            required: true
            description: Addresses with prefix length that the active member holds; routers and hosts of the network use them as gateway.
          neighbours:
            type: list
            elements: str
            description: >-
              Additional addresses, besides the peer's, that are pinged to check whether the network works. Two or more
              that do not depend on each other. Without them, a member that is cut off cannot know whether only its peer
              is dead.
      firewall_pair_uplinks:
        type: list
        elements: dict
        description: >-
          Linux only. Connections to the Internet, two or more, the preferred one first, as returned by the filter
          P(mail.ha.firewall_uplinks#filter). None if there is a single interface to the Internet; then the site sets up the routes itself.
        options:
          name:
            type: str
            required: true
            description: Name of the uplink; letters, digits and underscores.
          device:
            type: str
            required: true
            description: Interface.
          mark:
            type: int
            required: true
            description: Mark of the connections that use this uplink, 1 to 8, and metric of its default route.
          table:
            type: int
            required: true
            description: Number of its routing table.
          gateway4:
            type: str
            required: true
            description: IPv4 address of the provider's router. Empty if the provider has no IPv4.
          gateway6:
            type: str
            required: true
            description: The same for IPv6.
          probes4:
            type: list
            elements: str
            required: true
            description: IPv4 addresses behind the provider that are pinged. Two or more, because the uplink counts as dead when none of them answers.
          probes6:
            type: list
            elements: str
            required: true
            description: The same for IPv6.
      firewall_pair_uplink_dead_after:
        type: int
        description: >-
          Linux only. Milliseconds without an answer from any target after which an uplink counts as dead. This is four times the interval
          between two probes of a target. Two seconds, so that mail uses the other uplink within five.
      firewall_pair_uplink_alive_after:
        type: int
        description: >-
          Linux only. Milliseconds for which targets behind a dead uplink have to answer without a gap before it is used again. Longer than
          O(firewall_pair_uplink_dead_after), because each change moves connections.
      firewall_pair_sync:
        type: dict
        description: Linux only. Direct link between the two members, which carries the connection states and the health checks; a separate cable is best.
        options:
          device:
            type: str
            description: Interface.
          address:
            type: str
            description: IPv4 address of this member.
          peer:
            type: str
            description: IPv4 address of the other member.
      firewall_pair_advert_interval:
        type: float
        required: true
        description: Linux only. Seconds between two VRRP adverts.
      firewall_pair_down_after_adverts:
        type: int
        required: true
        description: Linux only. Missing adverts after which the standby takes over.
      firewall_pair_silent_after:
        type: int
        required: true
        description: >-
          Linux only. Milliseconds without any answer after which a network counts as unreachable. Must be shorter than the standby waits for adverts;
          otherwise a standby that is itself cut off from one network takes over the others.
  health:
    short_description: Check that the member works and its peer could take over
    options:
      firewall_pair_platform:
        type: str
        choices: [cisco_asa, fortinet, juniper_junos, linux, vyos]
        required: true
        description: Kind of device, as netmiko names it.
      firewall_pair_version:
        type: str
        description: Beginning of the software version that the device must have. If empty, any version is accepted.
