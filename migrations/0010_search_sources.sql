-- `captions` lists every text that the search may show. `source` is `speech`, `slides`, or `details` for the title, tags, chapters
-- and description. Details have no file: their `blob` is a name that changes with them, and their `language` is a list.

ALTER TABLE captions ADD COLUMN source TEXT NOT NULL DEFAULT 'speech';

INSERT INTO captions (video, blob, language, source)
SELECT v.row_id, 'details/' || hex(randomblob(16)),
       'und' || coalesce((SELECT group_concat(' ' || c.language, '') FROM captions c WHERE c.video = v.row_id), ''), 'details'
FROM videos v ORDER BY v.created_ms;
