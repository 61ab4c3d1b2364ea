-- Collections, tags, and the people who find a video or a collection. A principal is `u:` with the id of a person, `g:` with
-- the name of a group, `people` for everybody who is signed in, or `everybody`. Without rows in `videos`, the next start lists
-- and indexes all records again.

INSERT INTO video_search (video_search) VALUES ('delete-all');
DELETE FROM videos;

ALTER TABLE videos ADD COLUMN collection TEXT;
-- The time of the recording, or else of the upload.
ALTER TABLE videos ADD COLUMN recorded_ms INTEGER NOT NULL DEFAULT 0;
-- The sort key of the title in the default order (`crates/metadata/src/store/title_order.rs`).
ALTER TABLE videos ADD COLUMN title_order BLOB;
-- Null until the video plays.
ALTER TABLE videos ADD COLUMN duration_ms INTEGER;
-- The time from which the audience finds the video. It is far in the future while the video is being uploaded, has failed
-- without ever playing, or waits for its release.
ALTER TABLE videos ADD COLUMN listed_from_ms INTEGER NOT NULL DEFAULT 0;
ALTER TABLE videos ADD COLUMN has_links INTEGER NOT NULL DEFAULT 0;
ALTER TABLE videos ADD COLUMN downloads_off INTEGER NOT NULL DEFAULT 0;
ALTER TABLE videos ADD COLUMN is_unreleased INTEGER NOT NULL DEFAULT 0;
ALTER TABLE videos ADD COLUMN hand_in_link TEXT;

CREATE INDEX videos_by_collection ON videos (collection) WHERE collection IS NOT NULL;
CREATE INDEX videos_by_recording ON videos (recorded_ms, id);
CREATE INDEX videos_by_title ON videos (title_order, id);
CREATE INDEX videos_by_size ON videos (original_bytes, id);
CREATE INDEX videos_with_links ON videos (collection) WHERE has_links;
CREATE INDEX videos_by_hand_in ON videos (hand_in_link) WHERE hand_in_link IS NOT NULL;

CREATE TABLE video_shares (
    principal TEXT NOT NULL,
    video     INTEGER NOT NULL REFERENCES videos (row_id) ON DELETE CASCADE,
    PRIMARY KEY (principal, video)
) STRICT, WITHOUT ROWID;

CREATE INDEX video_shares_by_video ON video_shares (video);

CREATE TABLE video_tags (
    folded TEXT NOT NULL,
    video  INTEGER NOT NULL REFERENCES videos (row_id) ON DELETE CASCADE,
    name   TEXT NOT NULL,
    PRIMARY KEY (folded, video)
) STRICT, WITHOUT ROWID;

CREATE INDEX video_tags_by_video ON video_tags (video);

CREATE TABLE collections (
    id    TEXT PRIMARY KEY,
    title TEXT NOT NULL
) STRICT, WITHOUT ROWID;

-- `role` is `finder` for the audience of a collection that is not unlisted, `unlisted` for the people and groups whom an unlisted
-- one names, and `editor` for its owner and its editors.
CREATE TABLE collection_shares (
    principal  TEXT NOT NULL,
    role       TEXT NOT NULL,
    collection TEXT NOT NULL REFERENCES collections (id) ON DELETE CASCADE,
    PRIMARY KEY (principal, role, collection)
) STRICT, WITHOUT ROWID;

CREATE INDEX collection_shares_by_collection ON collection_shares (collection);
