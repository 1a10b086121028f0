-- Locks, app passwords, members of shared mailboxes, alias domains, restricted lists, and the schema of webmail.

-- Tables of their own, so that neither the inventory nor LDAP overwrites them.
CREATE TABLE mail.account_locks (
    account text PRIMARY KEY REFERENCES mail.accounts (address) ON DELETE CASCADE ON UPDATE CASCADE,
    since   timestamptz NOT NULL DEFAULT now(),
    person  text NOT NULL,
    reason  text NOT NULL
);
-- An app password begins with its selector, so a login needs one hash however many the account has.
CREATE TABLE mail.app_passwords (
    account  text NOT NULL REFERENCES mail.accounts (address) ON DELETE CASCADE ON UPDATE CASCADE,
    selector text NOT NULL CHECK (selector ~ '^hm-[a-z]+-$'),
    name     text NOT NULL CHECK (length(name) BETWEEN 1 AND 60),
    password text NOT NULL CHECK (password ~ '^\{[A-Z0-9-]+\}[^[:space:]]+$'),
    created  timestamptz NOT NULL DEFAULT now(),
    PRIMARY KEY (account, selector)
);
CREATE UNIQUE INDEX ON mail.app_passwords (account, lower(name));
-- References are checked at commit, because one run may create an account after the mailbox that names it.
CREATE TABLE mail.account_members (
    account text NOT NULL REFERENCES mail.accounts (address) ON DELETE CASCADE ON UPDATE CASCADE,
    member  text NOT NULL REFERENCES mail.accounts (address) ON DELETE CASCADE ON UPDATE CASCADE
            DEFERRABLE INITIALLY DEFERRED CHECK (member <> account),
    rights  text NOT NULL CHECK (rights IN ('read', 'full')),
    send    boolean NOT NULL DEFAULT false,
    PRIMARY KEY (account, member)
);
CREATE INDEX ON mail.account_members (member);
GRANT SELECT ON mail.account_locks, mail.app_passwords, mail.account_members TO mail_reader;
GRANT SELECT, INSERT, UPDATE, DELETE ON mail.account_locks, mail.app_passwords, mail.account_members TO mail_writer;

CREATE TRIGGER log_change AFTER INSERT OR UPDATE OR DELETE ON mail.account_locks
    FOR EACH ROW EXECUTE FUNCTION mail.log_change();
CREATE TRIGGER log_change AFTER INSERT OR UPDATE OR DELETE ON mail.app_passwords
    FOR EACH ROW EXECUTE FUNCTION mail.log_change();
CREATE TRIGGER log_change AFTER INSERT OR UPDATE OR DELETE ON mail.account_members
    FOR EACH ROW EXECUTE FUNCTION mail.log_change();

-- For changes outside the directory, such as a purge.
CREATE FUNCTION mail.log_action(details jsonb) RETURNS uuid
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    INSERT INTO mail.audit_log (kind, details) VALUES ('help desk', $1) RETURNING id;
$$;
REVOKE EXECUTE ON FUNCTION mail.log_action(jsonb) FROM PUBLIC;
GRANT EXECUTE ON FUNCTION mail.log_action(jsonb) TO mail_writer;

-- ---- Logins ----

CREATE FUNCTION mail.is_locked(asked text) RETURNS boolean
LANGUAGE plpgsql STABLE SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    RETURN EXISTS (SELECT FROM mail.account_locks k WHERE k.account = asked);
END
$$;

-- A locked account keeps its seat, and gets a hash that no password matches.
CREATE OR REPLACE FUNCTION mail.login(asked text, protocol text)
    RETURNS TABLE (account text, password text, seat_address text)
LANGUAGE plpgsql STABLE SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    RETURN QUERY SELECT l.account, CASE WHEN k.account IS NULL THEN l.password ELSE '{CRYPT}*' END, l.seat_address
    FROM mail.logins l LEFT JOIN mail.account_locks k ON k.account = l.account WHERE l.username = asked;
    IF NOT FOUND AND protocol = 'doveadm' THEN
        RETURN QUERY SELECT m.address, '{CRYPT}*'::text, m.seat_address
        FROM mail.mailbox_seats m WHERE m.address = asked;
        IF NOT FOUND THEN
            RETURN QUERY SELECT asked, '{CRYPT}*'::text, m.seat_address
            FROM mail.mailboxes_by_id m WHERE m.mailbox = mail.mailbox_of_id(asked) AND m.seat_address IS NOT NULL;
        END IF;
    END IF;
END
$$;

-- An app password must not replace the main one, nor open an account that LDAP has closed (its hash ends in "!").
CREATE FUNCTION mail.login(asked text, protocol text, given_selector text)
    RETURNS TABLE (account text, password text, seat_address text)
LANGUAGE plpgsql STABLE SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    IF given_selector = '' OR protocol NOT IN ('imap', 'pop3', 'sieve', 'smtp') THEN
        RETURN QUERY SELECT * FROM mail.login(asked, protocol);
    ELSE
        RETURN QUERY SELECT l.account, coalesce(p.password, l.password), l.seat_address
        FROM mail.login(asked, protocol) l
        LEFT JOIN mail.app_passwords p ON p.account = l.account AND p.selector = given_selector
            AND l.password <> '{CRYPT}*' AND l.password NOT LIKE '{CRYPT}*ldap*%!';
    END IF;
END
$$;

-- Both are login names, so either may be a former address. Null without a grant.
CREATE FUNCTION mail.member_rights(owner_name text, member_name text) RETURNS text
LANGUAGE plpgsql STABLE SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    RETURN (SELECT g.rights FROM mail.account_members g
            WHERE g.account = (SELECT account FROM mail.logins WHERE username = owner_name)
              AND g.member = (SELECT account FROM mail.logins WHERE username = member_name));
END
$$;

-- ---- Sessions that have to end (migration 014) ----

-- All sessions of the mailbox end. Clients that still have access reconnect.
CREATE FUNCTION mail.revoke_sessions() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog AS $$
BEGIN
    INSERT INTO mail.revocations (address, mailbox)
    SELECT address, mailbox FROM mail.accounts WHERE address = OLD.account;
    RETURN NULL;
END
$$;
CREATE TRIGGER revoke_sessions AFTER DELETE ON mail.app_passwords
    FOR EACH ROW EXECUTE FUNCTION mail.revoke_sessions();
CREATE TRIGGER revoke_sessions AFTER DELETE ON mail.account_members
    FOR EACH ROW EXECUTE FUNCTION mail.revoke_sessions();
CREATE TRIGGER revoke_changed_sessions AFTER UPDATE ON mail.account_members
    FOR EACH ROW WHEN (OLD.member <> NEW.member OR OLD.rights <> NEW.rights) EXECUTE FUNCTION mail.revoke_sessions();

-- A member's sessions in shared mailboxes run under the names of those mailboxes.
ALTER TABLE mail.revocations ADD COLUMN member text;
CREATE FUNCTION mail.revoke_member_sessions() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog AS $$
BEGIN
    INSERT INTO mail.revocations (address, mailbox, member)
    SELECT a.address, a.mailbox, g.member
    FROM mail.account_members g JOIN mail.accounts a ON a.address = g.account WHERE g.member = NEW.address;
    RETURN NULL;
END
$$;
CREATE TRIGGER revoke_member_sessions AFTER INSERT ON mail.revocations
    FOR EACH ROW WHEN (NEW.member IS NULL) EXECUTE FUNCTION mail.revoke_member_sessions();
-- LDAP records no revocation for the account itself.
CREATE TRIGGER revoke_member_sessions AFTER UPDATE OF enabled ON mail.accounts
    FOR EACH ROW WHEN (OLD.enabled AND NOT NEW.enabled) EXECUTE FUNCTION mail.revoke_member_sessions();

-- ---- Alias domains ----

ALTER TABLE mail.domains ADD COLUMN alias_of text
    REFERENCES mail.domains (name) DEFERRABLE INITIALLY DEFERRED CHECK (alias_of <> name);
CREATE INDEX ON mail.domains (alias_of);
CREATE INDEX ON mail.domains (('@' || name)) WHERE alias_of IS NOT NULL;

-- Stored, because a view that computes the address could not be searched by an index.
CREATE TABLE mail.mirrored_addresses (
    address     text PRIMARY KEY,
    destination text NOT NULL,
    domain      text NOT NULL REFERENCES mail.domains (name) ON DELETE CASCADE
);
CREATE INDEX ON mail.mirrored_addresses (destination);
CREATE INDEX ON mail.mirrored_addresses (domain);

CREATE FUNCTION mail.mirror_address() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    DELETE FROM mail.mirrored_addresses WHERE destination = OLD.address;
    INSERT INTO mail.mirrored_addresses
    SELECT split_part(NEW.address, '@', 1) || '@' || name, NEW.address, name
    FROM mail.domains WHERE alias_of = NEW.domain;
    RETURN NULL;
END
$$;
CREATE TRIGGER mirror_address AFTER INSERT OR DELETE OR UPDATE OF address ON mail.accounts
    FOR EACH ROW EXECUTE FUNCTION mail.mirror_address();
CREATE TRIGGER mirror_address AFTER INSERT OR DELETE OR UPDATE OF address ON mail.aliases
    FOR EACH ROW EXECUTE FUNCTION mail.mirror_address();

CREATE FUNCTION mail.mirror_domain() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    DELETE FROM mail.mirrored_addresses WHERE domain = NEW.name;
    INSERT INTO mail.mirrored_addresses
    SELECT split_part(address, '@', 1) || '@' || NEW.name, address, NEW.name
    FROM (SELECT address FROM mail.accounts WHERE domain = NEW.alias_of
          UNION ALL SELECT address FROM mail.aliases WHERE domain = NEW.alias_of) AS original;
    RETURN NULL;
END
$$;
CREATE TRIGGER mirror_domain AFTER INSERT OR UPDATE OF alias_of ON mail.domains
    FOR EACH ROW EXECUTE FUNCTION mail.mirror_domain();

-- An account or alias of the alias domain itself comes first.
CREATE VIEW mail.mirrors AS
SELECT m.address, m.destination
FROM mail.mirrored_addresses m
JOIN mail.domains d ON d.name = m.domain AND d.enabled
WHERE NOT EXISTS (SELECT FROM mail.accounts a WHERE a.address = m.address OFFSET 0)
  AND NOT EXISTS (SELECT FROM mail.aliases l WHERE l.address = m.address OFFSET 0);

ALTER VIEW mail.routes RENAME TO direct_routes;
CREATE VIEW mail.routes AS
SELECT address, destination FROM mail.direct_routes
UNION ALL
SELECT address, destination FROM mail.mirrors
UNION ALL
SELECT '@' || d.name, original.catch_all
FROM mail.domains d
JOIN mail.domains original ON original.name = d.alias_of AND original.enabled AND original.catch_all IS NOT NULL
WHERE d.enabled AND d.alias_of IS NOT NULL AND d.catch_all IS NULL;

-- ---- Who may send as an address, and who may write to a list ----

ALTER TABLE mail.aliases
    ADD COLUMN writers text[] NOT NULL DEFAULT '{}',  -- addresses, domains and the word "members"; empty for everyone
    ADD COLUMN members_send_as boolean NOT NULL DEFAULT true;

-- Postfix asks for each message, so a lock also stops a submission session that is still open.
CREATE FUNCTION mail.logins_for(asked text) RETURNS SETOF text
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    original text := coalesce((SELECT destination FROM mail.mirrors WHERE address = asked), asked);
BEGIN
    RETURN QUERY SELECT DISTINCT candidate.login FROM (
        SELECT s.login FROM mail.sender_logins s WHERE s.sender = original
        UNION ALL
        SELECT s.account FROM mail.account_senders s WHERE s.sender = asked
        UNION ALL
        SELECT g.member FROM mail.account_members g JOIN mail.active_accounts a ON a.address = g.account
        WHERE g.account = original AND g.send
    ) candidate
    WHERE EXISTS (SELECT FROM mail.active_accounts a WHERE a.address = candidate.login OFFSET 0)
      AND NOT EXISTS (SELECT FROM mail.account_locks k WHERE k.account = candidate.login);
END
$$;

CREATE OR REPLACE VIEW mail.sender_logins AS
SELECT address AS sender, address AS login
FROM mail.active_accounts
UNION ALL
SELECT l.address, a.address
FROM mail.aliases l
JOIN mail.domains d ON d.name = l.domain AND d.enabled
CROSS JOIN LATERAL (
    WITH RECURSIVE reached (address) AS (
        SELECT l.address
        UNION
        SELECT mail.without_subaddress(t.destination)
        FROM reached r
        JOIN mail.aliases i ON i.address = r.address AND i.enabled
        JOIN mail.alias_destinations t ON t.alias = i.address
    )
    SELECT address FROM reached
) w
JOIN mail.active_accounts a ON a.address = w.address
WHERE l.members_send_as
UNION ALL
SELECT s.sender, s.account
FROM mail.account_senders s
JOIN mail.active_accounts a ON a.address = s.account;

-- The restricted list behind an address, or null.
CREATE FUNCTION mail.restricted_list(asked text) RETURNS text
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
DECLARE
    plain text := mail.without_subaddress(asked);
BEGIN
    RETURN (SELECT address FROM mail.aliases WHERE writers <> '{}' AND enabled
            AND address = coalesce((SELECT destination FROM mail.mirrors WHERE address = plain), plain));
END
$$;

-- A sender in one of our domains counts only with a login, because anyone can claim it. Null if it is no such list.
CREATE FUNCTION mail.may_write(recipient text, sender text, login text) RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    list text := mail.restricted_list(recipient);
    allowed text[] := (SELECT writers FROM mail.aliases WHERE address = list);
    names text[] := array_remove(ARRAY[sender, mail.without_subaddress(sender), login], '');
BEGIN
    IF list IS NULL THEN
        RETURN NULL;
    ELSIF login = '' AND EXISTS (SELECT FROM mail.domains WHERE name = split_part(sender, '@', 2)) THEN
        RETURN false;
    ELSIF allowed && (names || ARRAY(SELECT split_part(name, '@', 2) FROM unnest(names) name)) THEN
        RETURN true;
    END IF;
    RETURN 'members' = ANY (allowed) AND EXISTS (
        WITH RECURSIVE reached (address) AS (
            SELECT list
            UNION
            SELECT mail.without_subaddress(t.destination)
            FROM reached r
            JOIN mail.aliases l ON l.address = r.address AND l.enabled
            JOIN mail.alias_destinations t ON t.alias = l.address
        )
        SELECT FROM reached WHERE address = ANY (names));
END
$$;
REVOKE EXECUTE ON FUNCTION mail.logins_for(text), mail.restricted_list(text), mail.may_write(text, text, text)
    FROM PUBLIC;
GRANT EXECUTE ON FUNCTION mail.logins_for(text), mail.restricted_list(text), mail.may_write(text, text, text)
    TO mail_reader, mail_writer;
GRANT SELECT ON mail.mirrors, mail.routes TO mail_reader, mail_writer;

-- ---- Webmail ----

-- Roundcube creates its tables in this schema. The role can log in only on a site with webmail.
DO $$
BEGIN
    CREATE ROLE mail_webmail;
EXCEPTION WHEN duplicate_object THEN
    NULL;
END
$$;
CREATE SCHEMA webmail AUTHORIZATION mail_webmail;
GRANT CONNECT ON DATABASE mail TO mail_webmail;
GRANT USAGE ON SCHEMA mail TO mail_webmail;

-- So that a session which was idle during a lock does not continue after it.
ALTER TABLE mail.mailboxes ADD COLUMN lock_count int NOT NULL DEFAULT 0;
CREATE FUNCTION mail.count_lock() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog AS $$
BEGIN
    UPDATE mail.mailboxes SET lock_count = lock_count + 1
    WHERE name = (SELECT mailbox FROM mail.accounts WHERE address = NEW.account);
    RETURN NULL;
END
$$;
CREATE TRIGGER count_lock AFTER INSERT ON mail.account_locks FOR EACH ROW EXECUTE FUNCTION mail.count_lock();

-- Webmail stores a user's data under the mailbox, which survives a rename and never passes to the next owner of an
-- address. The fingerprint changes with the password and with a lock, and is too short to check a guess.
CREATE FUNCTION mail.webmail_login(asked text, given_selector text)
    RETURNS TABLE (account text, mailbox text, seat_address text, seat_host text, fingerprint text)
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
BEGIN
    RETURN QUERY SELECT l.account, a.mailbox, a.seat_address, a.seat_host,
                        left(encode(sha256(convert_to(a.mailbox || l.password, 'UTF8')), 'hex'), 4) || m.lock_count
    FROM mail.login(asked, 'imap', given_selector) l
    JOIN mail.active_accounts a ON a.address = l.account
    JOIN mail.mailboxes m ON m.name = a.mailbox;
END
$$;
CREATE FUNCTION mail.webmail_rights(owner_name text, member_name text) RETURNS text
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp
RETURN mail.member_rights(owner_name, member_name);
REVOKE EXECUTE ON FUNCTION mail.webmail_login(text, text), mail.webmail_rights(text, text) FROM PUBLIC;
GRANT EXECUTE ON FUNCTION mail.webmail_login(text, text), mail.webmail_rights(text, text) TO mail_webmail;
GRANT SELECT ON mail.removed_mailboxes TO mail_webmail;
