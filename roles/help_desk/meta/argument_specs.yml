argument_specs:
  main:
    short_description: The command ha-mail, and ssh access to it for staff without root
    options:
      help_desk_packages:
        type: list
        elements: str
        default: [python3-argon2, python3-passlib, python3-psycopg2]
        description: Debian packages.
      help_desk_staff: {type: list, elements: dict, default: [], description: As C(mail_help_desk).}
      help_desk_name: {type: str, required: true, description: This node's name among help_desk_members.}
      help_desk_members:
        type: list
        elements: dict
        required: true
        description: The mail servers of both sites.
        options:
          name: {type: str, required: true, description: Inventory name.}
          address: {type: str, required: true, description: IPv4 or IPv6 address.}
          fqdn: {type: str, required: true, description: Name in its certificate.}
      help_desk_port: {type: int, required: true, description: Port for requests. It requires a member's certificate.}
      help_desk_store: {type: str, required: true, description: "The roots of the mail store, separated by colons."}
      help_desk_submission_ports:
        type: list
        elements: int
        required: true
        description: Postfix's ports on which users log in.
      help_desk_login_guard_port: {type: int, required: true, description: The login guard's port on this node.}
      help_desk_purge_folder: {type: str, required: true, description: The folder to which a purge moves messages.}
      help_desk_checks:
        type: dict
        default: {}
        description: By name, the commands that "ha-mail status" runs on each node, each as a list of arguments.
      help_desk_directory_hosts:
        type: list
        elements: str
        required: true
        description: Host names of the database nodes of both sites, the nearest first.
      help_desk_directory_port: {type: int, default: 5432, description: Port of PostgreSQL.}
      help_desk_directory_password: {type: str, required: true, no_log: true, description: Of mail_writer.}
