argument_specs:
  main:
    short_description: Install the Python programs of a node as one version
    options:
      node_library_packages:
        type: list
        elements: str
        default: [python3-systemd, python3-prometheus-client]
        description: Debian packages that the shared library imports.
