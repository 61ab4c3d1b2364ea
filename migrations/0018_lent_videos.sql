-- A copy of the columns of `videos` that the list of a borrower reads. Lent videos lie all over that table, so each of
-- them would cost a page. Here, those of one collection lie together.

CREATE TABLE lent_videos (
    collection      TEXT NOT NULL,
    video           INTEGER NOT NULL,
    from_ms         INTEGER NOT NULL,
    id              TEXT NOT NULL,
    state           TEXT NOT NULL,
    title_key       TEXT NOT NULL,
    recorded_ms     INTEGER NOT NULL,
    duration_ms     INTEGER,
    is_unreleased   INTEGER NOT NULL,
    downloads_off   INTEGER NOT NULL,
    hand_in_link    TEXT,
    listed_from_ms  INTEGER NOT NULL,
    listed_until_ms INTEGER NOT NULL,
    PRIMARY KEY (collection, video),
    FOREIGN KEY (collection, video) REFERENCES video_loans (collection, video) ON DELETE CASCADE
) STRICT, WITHOUT ROWID;

INSERT INTO lent_videos
SELECT l.collection, l.video, l.from_ms, id, state, title_key, recorded_ms, duration_ms, is_unreleased, downloads_off,
       hand_in_link, listed_from_ms, listed_until_ms
FROM video_loans l JOIN videos v ON v.row_id = l.video;
