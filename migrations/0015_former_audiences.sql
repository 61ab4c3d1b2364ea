-- The only viewers of the videos whose cut or new file is pending.

-- `principals` is a JSON array of names as in the tables of shares. They could watch the video at `since_ms`.
CREATE TABLE former_audiences (
    video      INTEGER PRIMARY KEY REFERENCES videos (row_id) ON DELETE CASCADE,
    since_ms   INTEGER NOT NULL,
    principals TEXT NOT NULL
) STRICT;

-- An older version may have stored such records without understanding them. Without their rows, the next start lists them again.
DELETE FROM video_search WHERE rowid IN (
    SELECT v.row_id FROM videos v JOIN records r ON r.key = v.record_key WHERE instr(r.value, '"former_audience":'));
DELETE FROM videos WHERE EXISTS (
    SELECT 1 FROM records r WHERE r.key = videos.record_key AND instr(r.value, '"former_audience":'));
