-- The index of captions. It can be built again at any time: raise `VERSION` after a change here, of `search_words::indexed`, in
-- `typed_letters.rs`, in `word_seams.rs` or in the joining of sentences.

-- The caption files that are indexed. A caption's file never changes. Ids are never reused, because a search looks up the
-- ids first and reads the sentences later.
CREATE TABLE texts (
    id   INTEGER PRIMARY KEY AUTOINCREMENT,
    blob TEXT NOT NULL UNIQUE
) STRICT;

-- `id` consists of the text's id and the number of the sentence.
CREATE TABLE sentences (
    id       INTEGER PRIMARY KEY,
    start_ms INTEGER NOT NULL,
    end_ms   INTEGER NOT NULL,
    text     TEXT NOT NULL
) STRICT;

CREATE VIRTUAL TABLE sentence_words USING fts5 (
    words,
    content = '', contentless_delete = 1,
    tokenize = "unicode61 remove_diacritics 2 categories 'L* N* Co Mn Mc'", prefix = '1 2 3'
);
