# With the default timers the health checks of four machines take most of two slow cores. site_b links to this file.
mail_objectives:
  rto: {smtp: 7, submission: 7, imap: 12, directory_write: 60, site: 900}
  rpo: {queue: 0, mailbox: 0, directory: 0, site: returns_with_site}
