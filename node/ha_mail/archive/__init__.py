"""The compliance archive (docs/archive.md). Everything in it is a record, and each record has an entry in one chain.

records/SEGMENT/NUMBER.gz   a line of JSON, followed by the message if there is one     records.py
manifest/SEGMENT.jsonl      the chain: an entry for each record, with its hashes        chain.py
heads/NUMBER.txt            the signed hash of the chain up to an entry                 heads.py
index/index.sqlite          for searches; it follows from the records                   index.py
state/NAME.json             cursors and results of this host                            state.py
work/                       temporary files

store        appends records, and keeps the index in step
feed         pulls mail from the queue journals; mailboxes and directory add existing mail and account changes
query        selects messages, for a search, an export or an erasure
holds        protect messages from removal, which does expiry and erasure
second_copy  mirrors the first three directories; check compares all of it with the chain
forward      passes messages on by SMTP
service      is the daemon, and nightly the timer's job; cli and operations have the commands
export       writes messages with their proof, and adds verifier, the program that checks it
"""
