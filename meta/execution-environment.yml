# ansible-builder installs these into an execution environment that has this collection.
version: 1
dependencies:
  python: meta/requirements.txt
