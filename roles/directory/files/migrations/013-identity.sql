-- Keeps a directory from giving out, or speaking for, mailboxes that another one created.

-- A counter would repeat in a directory that was recreated, or restored from an older backup.
CREATE OR REPLACE FUNCTION mail.new_mailbox(owner text) RETURNS text
LANGUAGE plpgsql SET search_path = pg_catalog AS $$
DECLARE
    given text;
BEGIN
    WHILE given IS NULL LOOP
        INSERT INTO mail.mailboxes (name, address)
        VALUES (format('%s/%s+%s', split_part(owner, '@', 2), split_part(owner, '@', 1),
                       1000000000 + ('x' || right(gen_random_uuid()::text, 12))::bit(48)::bigint % 9000000000), owner)
        ON CONFLICT DO NOTHING RETURNING name INTO given;
    END LOOP;
    RETURN given;
END
$$;

-- The same as QUERY in module_utils/_directory/identity.py, which also has to work without this migration.
CREATE FUNCTION mail.identity() RETURNS text
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN (SELECT to_char(applied_at AT TIME ZONE 'UTC', 'YYYYMMDD-HH24MISS-US')
            FROM mail.schema_migrations ORDER BY name LIMIT 1);
END
$$;

CREATE FUNCTION mail.require_identity(expected text) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF mail.identity() IS DISTINCT FROM expected THEN
        RAISE 'found directory %, expected % as on the mail disk. Run mail.ha.restore -e what=directory',
            mail.identity(), expected;
    END IF;
END
$$;

-- Dovecot's health check looks up IDENTITY@directory.invalid, so it fails at another directory.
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
    ELSIF NOT FOUND AND asked LIKE '%@directory.invalid' THEN
        PERFORM mail.require_identity(split_part(asked, '@', 1));
    END IF;
END
$$;
