# Every rule of the strictest profile; nothing is skipped. Left out is only what is not ours.
profile: production
offline: true
exclude_paths:
  - .venv/
  - .cache/
  - .ansible/
  - collections/ansible_collections/
  - inventories/lab/secrets/
  - tests/layouts/split/secrets/
