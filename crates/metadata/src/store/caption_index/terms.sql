-- The tables of the ranked search. They are added to `schema.sql`, so an index of version 4 answers while they are filled.
-- Raise `VERSION` after a change here, in `terms.rs` or of the stemmers.

-- Null until the terms of the text are indexed.
ALTER TABLE texts ADD COLUMN sentence_count INTEGER;

CREATE VIRTUAL TABLE sentence_terms USING fts5 (
    terms,
    content = '', contentless_delete = 1, detail = none, tokenize = "ascii tokenchars '_'"
);

-- The checksums of all stems that were ever indexed. A lookup here is much faster than in FTS5, so it sorts out the many guesses
-- for a misspelled word. It never decides a result.
CREATE TABLE known_stems (checksum INTEGER PRIMARY KEY) STRICT;
