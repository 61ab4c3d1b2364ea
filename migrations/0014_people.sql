-- The order of people, the search for them, their groups and their courses. The next start fills the tables.

-- `position` is the display name in lower case, U+0001 and the id. `names` and `groups` have one folded name per line.
-- `mail_notices` is null unless the person has an address and wants notices by mail.
CREATE TABLE people (
    row_id            INTEGER PRIMARY KEY,
    id                TEXT NOT NULL UNIQUE,
    position          TEXT NOT NULL,
    name              TEXT NOT NULL,
    display_name      TEXT NOT NULL,
    names             TEXT NOT NULL,
    groups            TEXT NOT NULL,
    role              TEXT NOT NULL,
    is_active         INTEGER NOT NULL,
    has_password      INTEGER NOT NULL,
    has_second_factor INTEGER NOT NULL,
    mail_notices      TEXT
) STRICT;

-- It has all columns that lists filter by, so that they skip people without reading the table.
CREATE INDEX people_in_order ON people (position, names, groups, role, is_active);
CREATE INDEX active_admins ON people (id) WHERE role = 'admin' AND is_active;
CREATE INDEX people_with_mail ON people (mail_notices, id, role) WHERE mail_notices IS NOT NULL AND is_active;

-- The words are all runs of one to three characters in `names`. The tokenizer `trigram` cannot find the shorter ones.
CREATE VIRTUAL TABLE people_search USING fts5 (
    runs,
    content = '', contentless_delete = 1, detail = none, tokenize = 'ascii'
);

INSERT INTO meta (name, value) VALUES ('people', 0);

CREATE TRIGGER count_person AFTER INSERT ON people BEGIN
    UPDATE meta SET value = value + 1 WHERE name = 'people';
END;

CREATE TRIGGER discount_person AFTER DELETE ON people BEGIN
    UPDATE meta SET value = value - 1 WHERE name = 'people';
END;

CREATE TABLE group_members (
    name          TEXT NOT NULL,
    position      TEXT NOT NULL,
    person        INTEGER NOT NULL REFERENCES people ON DELETE CASCADE,
    folded        TEXT NOT NULL,
    is_active     INTEGER NOT NULL,
    is_viewer     INTEGER NOT NULL,
    from_provider INTEGER NOT NULL,
    PRIMARY KEY (name, position)
) STRICT, WITHOUT ROWID;

CREATE INDEX group_members_by_person ON group_members (person);

-- The sums of `group_members`. A row exists while the group has members, even disabled ones.
CREATE TABLE group_counts (
    name          TEXT PRIMARY KEY,
    folded        TEXT NOT NULL,
    members       INTEGER NOT NULL,
    active        INTEGER NOT NULL,
    viewers       INTEGER NOT NULL,
    from_provider INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

CREATE TRIGGER count_member AFTER INSERT ON group_members BEGIN
    INSERT INTO group_counts VALUES (new.name, new.folded, 1, new.is_active, new.is_viewer, new.from_provider)
    ON CONFLICT (name) DO UPDATE SET members = members + 1, active = active + new.is_active,
        viewers = viewers + new.is_viewer, from_provider = from_provider + new.from_provider;
END;

CREATE TRIGGER discount_member AFTER DELETE ON group_members BEGIN
    UPDATE group_counts SET members = members - 1, active = active - old.is_active,
        viewers = viewers - old.is_viewer, from_provider = from_provider - old.from_provider WHERE name = old.name;
    DELETE FROM group_counts WHERE name = old.name AND members = 0;
END;

-- It includes the appointments of viewers and disabled people, which are not in force.
CREATE TABLE group_leaders (
    name   TEXT NOT NULL,
    person INTEGER NOT NULL REFERENCES people ON DELETE CASCADE,
    PRIMARY KEY (name, person)
) STRICT, WITHOUT ROWID;

CREATE INDEX group_leaders_by_person ON group_leaders (person);

CREATE TABLE enrolments (
    collection TEXT NOT NULL,
    person     INTEGER NOT NULL REFERENCES people ON DELETE CASCADE,
    PRIMARY KEY (collection, person)
) STRICT, WITHOUT ROWID;

CREATE INDEX enrolments_by_person ON enrolments (person);

-- The records that reserve a user name or an identity for a person.
CREATE INDEX reservations_by_person ON records (CASE WHEN json_valid(value) THEN json_extract(value, '$.user_id') END)
WHERE substr(key, 1, 9) IN ('identity/', 'user-name');
