-- Loans that a learner gets only after opening the video's link in a learning platform.

ALTER TABLE video_loans ADD COLUMN needs_launch INTEGER NOT NULL DEFAULT 0;
ALTER TABLE lent_videos ADD COLUMN needs_launch INTEGER NOT NULL DEFAULT 0;

DROP INDEX video_loans_by_video;
CREATE INDEX video_loans_by_video ON video_loans (video, from_ms, needs_launch);

-- An older version may have stored such records without understanding them. Without their rows, the next start lists them again.
DELETE FROM video_search WHERE rowid IN (
    SELECT v.row_id FROM videos v JOIN records r ON r.key = v.record_key WHERE v.is_lent AND instr(r.value, '"needs_launch":'));
DELETE FROM videos WHERE is_lent AND EXISTS (
    SELECT 1 FROM records r WHERE r.key = videos.record_key AND instr(r.value, '"needs_launch":'));
