scenario:
  name: rspamd
