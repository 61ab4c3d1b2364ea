-- Loans, the ends of videos and collections, and the archive.

-- An older version may have stored such records without understanding them. Without their rows, the next start lists them again.
DELETE FROM video_search WHERE rowid IN (
    SELECT v.row_id FROM videos v JOIN records r ON r.key = v.record_key
    WHERE instr(r.value, '"loans":') OR instr(r.value, '"available_until":'));
DELETE FROM videos WHERE EXISTS (
    SELECT 1 FROM records r
    WHERE r.key = videos.record_key AND (instr(r.value, '"loans":') OR instr(r.value, '"available_until":')));
DELETE FROM collections;

-- The time from which the audience no longer finds the video.
ALTER TABLE videos ADD COLUMN listed_until_ms INTEGER NOT NULL DEFAULT 9223372036854775807;
ALTER TABLE videos ADD COLUMN is_lent INTEGER NOT NULL DEFAULT 0;
-- The time at which a role ends. That of an editor never does.
ALTER TABLE collection_shares ADD COLUMN until_ms INTEGER NOT NULL DEFAULT 9223372036854775807;
ALTER TABLE collections ADD COLUMN is_archived INTEGER NOT NULL DEFAULT 0;

-- `from_ms` is the time from which the audience of `collection` finds the video there.
CREATE TABLE video_loans (
    collection TEXT NOT NULL,
    video      INTEGER NOT NULL REFERENCES videos (row_id) ON DELETE CASCADE,
    lender     TEXT,
    from_ms    INTEGER NOT NULL,
    PRIMARY KEY (collection, video)
) STRICT, WITHOUT ROWID;

CREATE INDEX video_loans_by_video ON video_loans (video, from_ms);
