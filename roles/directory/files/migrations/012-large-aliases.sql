-- The recipients of a large alias, in a time that is proportional to their number. The planner expects few of them, and
-- would compute all routes again for each; OFFSET 0 keeps a subquery a lookup of one address. Postfix only needs to
-- know whether there are none, one or several, so the search ends after at_most. NULL is no limit.
DROP FUNCTION mail.followed_recipients(text);
CREATE FUNCTION mail.followed_recipients(asked text, at_most int)
    RETURNS TABLE (destination text, mailbox text, seat_name text)
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan SET enable_seqscan = off AS $$
#variable_conflict use_column
BEGIN
    RETURN QUERY WITH RECURSIVE reached (address, ends) AS (
        SELECT asked, false
        UNION
        SELECT o.destination, o.destination = r.address OR o.destination = k.key
        FROM reached r
        -- In Postfix's order: the address, the address without its subaddress, the catch-all.
        CROSS JOIN LATERAL (
            SELECT CASE
                WHEN EXISTS (SELECT FROM mail.routes x WHERE x.address = r.address OFFSET 0) THEN r.address
                WHEN EXISTS (SELECT FROM mail.routes x WHERE x.address = mail.without_subaddress(r.address) OFFSET 0)
                    THEN mail.without_subaddress(r.address)
                ELSE '@' || split_part(r.address, '@', 2)
            END AS key OFFSET 0
        ) k
        CROSS JOIN LATERAL (SELECT x.destination FROM mail.routes x WHERE x.address = k.key OFFSET 0) o
        WHERE NOT r.ends
    )
    SELECT r.address, a.address, a.seat_name
    FROM reached r
    LEFT JOIN LATERAL (
        SELECT x.address, x.seat_name FROM mail.active_accounts x WHERE r.ends AND x.address = r.address OFFSET 0
    ) a ON true
    WHERE a.address IS NOT NULL
       OR NOT EXISTS (SELECT FROM mail.domains d WHERE d.name = split_part(r.address, '@', 2))
    LIMIT at_most;
END
$$;

CREATE FUNCTION mail.recipients(asked text, at_most int) RETURNS TABLE (destination text, mailbox text, seat_name text)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN QUERY SELECT a.address, a.address, a.seat_name
    FROM mail.active_accounts a
    WHERE a.address = asked AND NOT EXISTS (SELECT FROM mail.account_forwards f WHERE f.account = asked);
    IF NOT FOUND THEN
        RETURN QUERY SELECT * FROM mail.followed_recipients(asked, at_most);
    END IF;
END
$$;
REVOKE EXECUTE ON FUNCTION mail.followed_recipients(text, int), mail.recipients(text, int) FROM PUBLIC;
GRANT EXECUTE ON FUNCTION mail.recipients(text, int) TO mail_reader, mail_writer;

CREATE OR REPLACE FUNCTION mail.recipients(asked text) RETURNS TABLE (destination text, mailbox text, seat_name text)
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY SELECT * FROM mail.recipients(asked, NULL);
END
$$;
