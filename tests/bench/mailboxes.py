"""Programs for a mail server that fill mailboxes faster than deliveries would."""

# For a holder, as vmail: clones the first mailbox of each seat, and marks the clones as in sync with the other holder.
# Replicating each for real would take several minutes.
CLONE = """
import contextlib, json, os, shutil, sqlite3, sys, tempfile
sys.path.insert(0, "/usr/local/lib/ha-mail")
from ha_mail.store.replicator.mailbox import Mailbox
for peer, (template, *names) in json.load(sys.stdin):
    with tempfile.TemporaryDirectory() as work:
        home, catalog = f"/srv/mail/{template}", ".replication/catalog.sqlite"
        shutil.copytree(home, f"{work}/home", ignore=shutil.ignore_patterns("catalog.sqlite*", "synced.*"))
        with (contextlib.closing(sqlite3.connect(f"{home}/{catalog}")) as source,
              contextlib.closing(sqlite3.connect(f"{work}/home/{catalog}")) as target):
            source.backup(target)
        for name in names:
            clone = Mailbox("/srv/mail", name)
            shutil.copytree(f"{work}/home", clone.home.path)
            clone.mark_synced(peer, "cloned", clone.home.scan().fingerprint())
"""
# For a primary: ADDRESS MESSAGES. An import is much faster than one `doveadm save` for each message. The file names
# become GUIDs, and must differ between imports: a backup takes messages with the same GUID for copies.
IMPORT = r"""
work=$(mktemp -d); trap 'rm -rf "$work"' EXIT
mkdir "$work/cur" "$work/new" "$work/tmp"
python3 -c 'import pathlib, sys, uuid
for number in range(int(sys.argv[2])):
    path = pathlib.Path(sys.argv[1], f"{uuid.uuid4().hex}:2,")
    path.write_text(f"Subject: {number}\n\n" + ("x" * 76 + "\n") * 52)
' "$work/cur" "$1"
chown -R vmail: "$work"
doveadm -o doveadm_port=0 -o mail_fsync=never import -u "$0" "maildir:$work" "" all
sync -f /srv/mail
"""
# For a primary: ADDRESS FOLDERS.
CREATE_FOLDERS = (
    'seq -f "folder%g" "$1" | xargs doveadm -o doveadm_port=0 -o mail_fsync=never mailbox create -s -u "$0"'
)
