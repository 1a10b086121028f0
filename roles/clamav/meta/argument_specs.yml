argument_specs:
  main:
    short_description: Run the virus scanner that rspamd uses
    options:
      clamav_packages:
        type: list
        elements: str
        default: [clamav-daemon, clamav-freshclam]
        description: Debian packages to install.
      clamav_message_size_limit:
        type: int
        required: true
        description: Largest message in bytes that Postfix accepts. The scanner's limits are set above it.
      clamav_freshclam:
        type: bool
        default: true
        description: Whether to download the official signatures. If not, clamav_signatures must not be empty.
      clamav_private_mirror:
        type: str
        default: ''
        description: URL of the site's own mirror of the official signatures. If empty, database.clamav.net is used.
      clamav_signatures:
        type: list
        elements: str
        default: []
        description: The site's own signatures, each a line of an .ndb file (NAME:TARGET:OFFSET:HEX).
