-- Account changes and restores, for the audit trail of role archive. Rows stay for 90 days. A session names its person
-- and reason in the settings mail.person and mail.reason. Ids are random, because a sequence repeats after a restore.

CREATE TABLE mail.audit_log (
    id      uuid PRIMARY KEY DEFAULT gen_random_uuid(),
    time    timestamptz NOT NULL DEFAULT clock_timestamp(),
    kind    text NOT NULL,
    person  text NOT NULL DEFAULT coalesce(nullif(current_setting('mail.person', true), ''), session_user),
    reason  text NOT NULL DEFAULT coalesce(nullif(current_setting('mail.reason', true), ''), 'none given'),
    details jsonb NOT NULL
);
CREATE INDEX ON mail.audit_log (time);
GRANT SELECT ON mail.audit_log TO mail_reader, mail_writer;

CREATE FUNCTION mail.log_change() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    unlogged text[] := '{password,pause,paused_until}';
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

DO $$
DECLARE
    name text;
BEGIN
    FOREACH name IN ARRAY '{domains,accounts,aliases,alias_destinations,account_forwards,account_senders}'::text[] LOOP
        EXECUTE format('CREATE TRIGGER log_change AFTER INSERT OR UPDATE OR DELETE ON mail.%I '
                       'FOR EACH ROW EXECUTE FUNCTION mail.log_change()', name);
    END LOOP;
END
$$;

CREATE FUNCTION mail.log_restore(person text, reason text, request jsonb) RETURNS void
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    INSERT INTO mail.audit_log (kind, person, reason, details)
    VALUES ('restore', $1, $2, jsonb_build_object('request', $3));
$$;
REVOKE EXECUTE ON FUNCTION mail.log_restore(text, text, jsonb) FROM PUBLIC;
GRANT EXECUTE ON FUNCTION mail.log_restore(text, text, jsonb) TO mail_writer;
