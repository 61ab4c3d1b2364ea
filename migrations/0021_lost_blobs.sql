-- The videos of which the storage has lost a file.

CREATE INDEX records_with_lost_blobs ON records (key) WHERE key GLOB 'video/*' AND instr(value, '"lost_blobs":');
