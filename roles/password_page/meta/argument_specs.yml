argument_specs:
  main:
    short_description: An HTTPS page on which users change their password
    options:
      password_page_packages:
        type: list
        elements: str
        default: [python3-argon2, python3-passlib, python3-psycopg2]
        description: Debian packages.
      password_page_address: {type: str, required: true, description: The node's address on which the page listens.}
      password_page_port: {type: int, required: true, description: Its port. It expects a PROXY v2 header.}
      password_page_loadbalancers:
        type: list
        elements: str
        required: true
        description: The addresses that may connect.
      password_page_service_name: {type: str, required: true, description: Shown on the page.}
      password_page_minimum_length: {type: int, default: 12, description: Characters of a new password.}
      password_page_directory_hosts:
        type: list
        elements: str
        required: true
        description: Host names of all database nodes.
      password_page_directory_port: {type: int, default: 5432, description: Port of PostgreSQL.}
      password_page_directory_password: {type: str, required: true, no_log: true, description: Of mail_writer.}
