queue_journal_uncopied: 0
queue_journal_lost_after: 900
queue_journal_keep: 0
queue_journal_reserve: 500000000
queue_journal_far_members: []
queue_journal_far_required: false
queue_journal_archive: ""
queue_journal_archive_mb: 10000
