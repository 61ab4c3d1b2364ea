-- `former_audiences.principals` has those who may still find the video: a JSON array of `[name, until_ms, needs_account]`.
-- Every video with a pending edit has a row, also if nobody waits.

-- Without their rows, the next start lists these videos again.
DELETE FROM former_audiences;
DELETE FROM video_search WHERE rowid IN (
    SELECT v.row_id FROM videos v JOIN records r ON r.key = v.record_key WHERE instr(r.value, '"former_audience":'));
DELETE FROM videos WHERE EXISTS (
    SELECT 1 FROM records r WHERE r.key = videos.record_key AND instr(r.value, '"former_audience":'));
