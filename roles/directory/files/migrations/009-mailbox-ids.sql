-- Backups and restores reach a mailbox by its id. An address may have another owner on a replica that lags.

CREATE VIEW mail.mailboxes_by_id AS
SELECT m.mailbox, m.address, m.quota_bytes, m.seat_name, s.host AS seat_host, s.address AS seat_address, m.active,
       m.moved, m.paused, m.paused AND coalesce(a.pause LIKE 'restore %', false) AS restoring,
       a.address IS NULL AS removed
FROM mail.stored_mailboxes m
LEFT JOIN mail.seats s ON s.name = m.seat_name
LEFT JOIN mail.accounts a ON a.mailbox = m.mailbox;
GRANT SELECT ON mail.mailboxes_by_id TO mail_reader, mail_writer;

-- The user anna..2.id@example.org is the mailbox example.org/anna+2. No address has two dots in a row.
CREATE FUNCTION mail.mailbox_of_id(asked text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN CASE WHEN asked ~ '^[^@]+\.\.[0-9]+\.id@'
            THEN regexp_replace(regexp_replace(asked, '^(.+)\.\.([0-9]+)\.id@(.+)$', '\3/\1+\2'), '\+1$', '') END;

-- Such a user is never active, so only doveadm gets in. It has no quota, and the pause of a restore does not stop it.
CREATE OR REPLACE FUNCTION mail.stored_mailbox(asked text)
    RETURNS TABLE (address text, mailbox text, quota_bytes bigint, paused boolean, active boolean, moved boolean)
LANGUAGE plpgsql STABLE SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    RETURN QUERY SELECT m.address, m.mailbox, m.quota_bytes, m.paused, m.active, m.moved
    FROM mail.stored_mailboxes m WHERE m.address = asked;
    IF NOT FOUND AND asked LIKE '%.id@%' THEN
        RETURN QUERY SELECT asked, m.mailbox, 0::bigint, m.paused AND NOT m.restoring, false, m.moved
        FROM mail.mailboxes_by_id m WHERE m.mailbox = mail.mailbox_of_id(asked);
    END IF;
END
$$;

CREATE OR REPLACE FUNCTION mail.login(asked text, protocol text)
    RETURNS TABLE (account text, password text, seat_address text)
LANGUAGE plpgsql STABLE SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    RETURN QUERY SELECT l.account, l.password, l.seat_address FROM mail.logins l WHERE l.username = asked;
    IF NOT FOUND AND protocol = 'doveadm' THEN
        -- Dovecot requires a password; none matches this one.
        RETURN QUERY SELECT m.address, '{CRYPT}*'::text, m.seat_address
        FROM mail.mailbox_seats m WHERE m.address = asked;
        IF NOT FOUND THEN
            RETURN QUERY SELECT asked, '{CRYPT}*'::text, m.seat_address
            FROM mail.mailboxes_by_id m WHERE m.mailbox = mail.mailbox_of_id(asked) AND m.seat_address IS NOT NULL;
        END IF;
    END IF;
END
$$;
