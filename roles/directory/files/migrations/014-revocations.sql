-- Sessions that still have to be closed, and settings that the inventory has not taken over from an import.

-- A row is written in the transaction of the account change, and deleted when every mail server has acted on it.
CREATE TABLE mail.revocations (
    id      uuid PRIMARY KEY DEFAULT gen_random_uuid(),
    address text NOT NULL,
    mailbox text,  -- null if a pause has ended the mailbox's sessions, which leaves only submission
    done_on text[] NOT NULL DEFAULT '{}'
);
GRANT SELECT ON mail.revocations TO mail_reader;
GRANT SELECT, INSERT, UPDATE, DELETE ON mail.revocations TO mail_writer;

-- Null means that the list follows from the origin of the password (imported_fields.py).
ALTER TABLE mail.accounts ADD COLUMN imported_fields text[];
ALTER TABLE mail.aliases ADD COLUMN imported_fields text[];

-- Earlier imports did not mark their aliases. The next run of the inventory unmarks those that it has disabled itself.
UPDATE mail.aliases SET imported_fields = '{enabled}'
WHERE NOT enabled AND EXISTS (SELECT FROM mail.accounts WHERE imported_password IS NOT NULL);
