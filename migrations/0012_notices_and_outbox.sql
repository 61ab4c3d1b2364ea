-- The recipients of notices, and the messages that wait for their delivery.

-- `principal` is `u:` or `g:` as in the tables of shares, `c:` with the id of a collection for its audience, `m:` for its owner
-- and editors, or `admins`. `entry` is a position in the record. A notice appears at `at_ms`.
CREATE TABLE notices (
    principal  TEXT NOT NULL,
    at_ms      INTEGER NOT NULL,
    record_key TEXT NOT NULL,
    entry      INTEGER NOT NULL,
    kind       TEXT NOT NULL,
    PRIMARY KEY (principal, at_ms, record_key, entry)
) STRICT, WITHOUT ROWID;

CREATE INDEX notices_by_record ON notices (record_key);
CREATE INDEX notices_by_time ON notices (at_ms);

CREATE TABLE outbox (
    record_key    TEXT PRIMARY KEY,
    receiver      TEXT NOT NULL,
    not_before_ms INTEGER NOT NULL,
    attempts      INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE INDEX outbox_by_receiver ON outbox (receiver, not_before_ms);
CREATE INDEX outbox_by_time ON outbox (not_before_ms);
