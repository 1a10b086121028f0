# No failover is timed here. Longer objectives make the health checks less frequent; the time to a page is the same.
mail_objectives:
  rto: {smtp: 7, submission: 7, imap: 12, directory_write: 30, site: 900}
  rpo: {queue: 0, mailbox: 0, directory: 0, site: returns_with_site}
