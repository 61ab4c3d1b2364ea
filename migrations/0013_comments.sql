-- Comments and their discussions. The texts are only in the records.

-- `collection` is empty for the video's own audience. A row exists while it has comments, or is closed.
CREATE TABLE discussions (
    row_id     INTEGER PRIMARY KEY,
    video      TEXT NOT NULL,
    collection TEXT NOT NULL,
    is_closed  INTEGER NOT NULL DEFAULT 0,
    UNIQUE (video, collection)
) STRICT;

-- `position` is the time in the id. `thread` is null for the first comment of a thread, which has the privacy and the moment
-- of the whole thread. `at_ms` is in the time of the original `file`, which is null for the first file of a video.
CREATE TABLE comments (
    id         TEXT PRIMARY KEY,
    discussion INTEGER NOT NULL,
    thread     TEXT,
    position   INTEGER NOT NULL,
    author     TEXT NOT NULL,
    sender     TEXT,
    is_private INTEGER NOT NULL,
    is_pinned  INTEGER NOT NULL,
    is_open    INTEGER NOT NULL,
    at_ms      INTEGER,
    file       TEXT
) STRICT, WITHOUT ROWID;

CREATE INDEX comments_in_order ON comments (discussion, thread, is_pinned, position);
CREATE INDEX comments_by_author ON comments (author, discussion);
CREATE INDEX comments_by_moment ON comments (discussion, at_ms) WHERE at_ms IS NOT NULL;
CREATE INDEX open_comments ON comments (discussion, position) WHERE is_open;
