-- Finds hand-ins by their sender, and adds up those of an assignment without reading their records.

ALTER TABLE videos ADD COLUMN hand_in_sender TEXT;
ALTER TABLE videos ADD COLUMN hand_in_bytes INTEGER;

UPDATE videos SET (hand_in_sender, hand_in_bytes) = (
    SELECT r.value ->> '$.hand_in.sender', CAST(r.value ->> '$.hand_in.len_bytes' AS INTEGER)
    FROM records r WHERE r.key = videos.record_key)
WHERE hand_in_link IS NOT NULL;

CREATE INDEX videos_by_sender ON videos (hand_in_sender) WHERE hand_in_sender IS NOT NULL;

-- An older version may have listed the notices of assignments without their kind. The next start lists them again.
DELETE FROM notices WHERE record_key IN (SELECT record_key FROM notices WHERE kind = 'unknown');
