-- Mailboxes that are being imported, passwords that are not the administrator's, and what comes from LDAP.

-- Between the two times only doveadm may open the mailbox. Its mail is relayed to the old server, or else deferred.
ALTER TABLE mail.mailboxes
    ADD COLUMN import_began timestamptz,
    ADD COLUMN import_ended timestamptz,
    ADD COLUMN import_relayed boolean NOT NULL DEFAULT false;

CREATE VIEW mail.imports AS
SELECT m.name AS mailbox, a.address, m.import_began AS began, m.import_ended AS ended,
       m.import_relayed AND m.import_ended IS NULL AS relayed
FROM mail.mailboxes m
JOIN mail.accounts a ON a.mailbox = m.name
WHERE m.import_began IS NOT NULL;
GRANT SELECT ON mail.imports TO mail_reader, mail_writer;

CREATE OR REPLACE FUNCTION mail.stored_mailbox(asked text)
    RETURNS TABLE (address text, mailbox text, quota_bytes bigint, paused boolean, active boolean, moved boolean)
LANGUAGE plpgsql STABLE SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    RETURN QUERY SELECT m.address, m.mailbox, m.quota_bytes,
                        m.paused OR EXISTS (SELECT FROM mail.imports i WHERE i.address = asked AND i.ended IS NULL),
                        m.active, m.moved
    FROM mail.stored_mailboxes m WHERE m.address = asked;
    IF NOT FOUND AND asked LIKE '%.id@%' THEN
        RETURN QUERY SELECT asked, m.mailbox, 0::bigint, m.paused AND NOT m.restoring, false, m.moved
        FROM mail.mailboxes_by_id m WHERE m.mailbox = mail.mailbox_of_id(asked);
    END IF;
END
$$;

-- The administrator and an import each write the password only when their own differs from the one they gave last.
ALTER TABLE mail.accounts
    ADD COLUMN administrator_password text,  -- null while it is the valid one; empty if there never was one
    ADD COLUMN imported_password text;

CREATE VIEW mail.accounts_without_given_password AS SELECT address FROM mail.accounts WHERE administrator_password = '';
GRANT SELECT ON mail.accounts_without_given_password TO mail_reader, mail_writer;

CREATE OR REPLACE FUNCTION mail.log_change() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    unlogged text[] := '{password,administrator_password,imported_password,pause,paused_until}';
    has_new_password boolean := coalesce(to_jsonb(OLD) -> 'password' <> to_jsonb(NEW) -> 'password', false);
BEGIN
    IF has_new_password OR to_jsonb(OLD) - unlogged IS DISTINCT FROM to_jsonb(NEW) - unlogged THEN
        INSERT INTO mail.audit_log (kind, details)
        VALUES ('account', jsonb_strip_nulls(jsonb_build_object(
            'table', TG_TABLE_NAME, 'old', to_jsonb(OLD) - unlogged, 'new', to_jsonb(NEW) - unlogged,
            'password_changed', nullif(has_new_password, false))));
        DELETE FROM mail.audit_log WHERE id IN (
            SELECT id FROM mail.audit_log WHERE time < now() - interval '90 days'
            ORDER BY time LIMIT 10 FOR UPDATE SKIP LOCKED);
    END IF;
    RETURN NULL;
END
$$;

-- One lock instead of one for each address: PostgreSQL's lock table holds about 10,000, fewer than a large import.
CREATE OR REPLACE FUNCTION mail.refuse_shadowing() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog AS $$
BEGIN
    PERFORM pg_advisory_xact_lock(7245246);
    IF TG_TABLE_NAME = 'aliases' AND EXISTS (SELECT FROM mail.accounts WHERE address = NEW.address) THEN
        RAISE unique_violation
        USING MESSAGE = format('%s is an account already and cannot be an alias as well', NEW.address);
    ELSIF TG_TABLE_NAME = 'accounts' AND EXISTS (SELECT FROM mail.aliases WHERE address = NEW.address) THEN
        RAISE unique_violation
        USING MESSAGE = format('%s is an alias already and cannot be an account as well', NEW.address);
    END IF;
    RETURN NEW;
END
$$;

-- An account from LDAP has the id of its entry in place of a hash (ldap_accounts.py). Aliases are listed here.
CREATE TABLE mail.ldap_aliases (alias text PRIMARY KEY REFERENCES mail.aliases (address) ON DELETE CASCADE);
-- The result of the last complete synchronization.
CREATE TABLE mail.ldap_sync (
    only_row boolean PRIMARY KEY DEFAULT true CHECK (only_row),
    time     timestamptz NOT NULL,
    problems text[] NOT NULL
);
GRANT SELECT ON mail.ldap_sync TO mail_reader;
GRANT SELECT, INSERT, UPDATE, DELETE ON mail.ldap_aliases, mail.ldap_sync TO mail_writer;
