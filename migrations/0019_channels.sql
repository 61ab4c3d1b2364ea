-- Channels, the time of publication, and view counts.

-- An older version may have stored such records without understanding them, and it has no column for a later start. Without
-- their rows, the next start lists these videos again.
CREATE TEMPORARY TABLE relisted AS
SELECT v.row_id FROM videos v JOIN records r ON r.key = v.record_key
WHERE instr(r.value, '"debut":') OR instr(r.value, '"in_channel":') OR instr(r.value, '"available_from":"');
DELETE FROM video_search WHERE rowid IN (SELECT row_id FROM relisted);
DELETE FROM videos WHERE row_id IN (SELECT row_id FROM relisted);
DROP TABLE relisted;
DELETE FROM collections;

-- The owner, if the video or the collection appears in their channel. They need not have one.
ALTER TABLE videos ADD COLUMN channel TEXT;
ALTER TABLE collections ADD COLUMN channel TEXT;
-- The beginning of the widest audience, and its breadth from 0 to 3 (`crates/records/src/audience/debut.rs`).
ALTER TABLE videos ADD COLUMN debut_ms INTEGER NOT NULL DEFAULT 0;
ALTER TABLE videos ADD COLUMN breadth INTEGER NOT NULL DEFAULT 0;
ALTER TABLE collections ADD COLUMN debut_ms INTEGER NOT NULL DEFAULT 0;
ALTER TABLE collections ADD COLUMN breadth INTEGER NOT NULL DEFAULT 0;
-- The later one of the video's debut and that of a home with a wider audience.
ALTER TABLE videos ADD COLUMN published_ms INTEGER NOT NULL DEFAULT 0;
-- A copy from `video_views`, for the order of lists.
ALTER TABLE videos ADD COLUMN views INTEGER NOT NULL DEFAULT 0;

UPDATE videos SET
    channel = iif(hand_in_link IS NULL, owner, NULL),
    debut_ms = created_ms,
    published_ms = created_ms,
    breadth = CASE visibility
        WHEN 'public' THEN 3
        WHEN 'internal' THEN 2
        WHEN 'private' THEN EXISTS (SELECT 1 FROM video_shares s WHERE s.video = videos.row_id)
        ELSE 0
    END;

CREATE INDEX videos_by_publication ON videos (published_ms, id);
CREATE INDEX videos_by_channel ON videos (channel, published_ms, id) WHERE channel IS NOT NULL;
CREATE INDEX videos_by_views ON videos (views, id);

-- The counters of a video can arrive before its record.
CREATE TABLE video_views (
    id    TEXT PRIMARY KEY,
    views INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

-- `words` has the name and the handle in the form in which they are searched.
CREATE TABLE channels (
    owner TEXT PRIMARY KEY,
    name  TEXT NOT NULL,
    words TEXT NOT NULL
) STRICT, WITHOUT ROWID;
