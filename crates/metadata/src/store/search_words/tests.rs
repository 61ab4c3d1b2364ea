use std::path::Path;

use serde_json::json;
use sqlx::{Connection as _, SqliteConnection, sqlite::SqliteConnectOptions};
use triton_api::VideoId;
use triton_records::RecordKey;

use super::*;
use crate::{
    journal::{Change, Expect, Journal as _, SqliteJournal},
    store::{Durability, Store, VideoListing},
};

#[test]
fn search_text_has_no_syntax() {
    assert_eq!(exact_expression("cat\" OR *").as_deref(), Some("(\"cat\") AND (\"or\"*)"));
    assert_eq!(match_expression(" \"'-* "), None);
}

#[test]
fn scripts_without_spaces_become_pairs_and_others_stay_words() {
    for (text, expected) in [
        ("Don't panic", "don t panic dont"),
        ("東京都", "東京 京都 都"),
        ("iPhone東京2024", "iphone 東京 京 2024"),
        ("タワーの夜景、夏", "タワ ワー ーの の夜 夜景 景 夏"),
        ("ｉＰｈｏｎｅ ﾀﾜｰ", "iphone タワ ワー ー"),
        ("\u{304b}\u{3099}く", "がく く"),
        ("𠮷野家", "𠮷野 野家 家"),
        ("हिन्दी ❤\u{fe0f}love", "हिन्दी love"),
    ] {
        assert_eq!(indexed(text), expected, "{text}");
    }
    assert_eq!(match_expression("京 タワー to").as_deref(), Some("\"京\"* AND \"タワ ワー\" AND (\"to\"*)"));
}

const TITLES: [&str; 16] = [
    "東京タワーの夜景 iPhone撮影2024年",
    "中华人民共和国的𰻞𰻞面",
    "ภาษาไทยวันนี้ที่กรุงเทพ",
    "서울대학교 도서관에서",
    "ສະບາຍດີຕອນເຊົ້າ",
    "ភាសាខ្មែរ\u{200b}សម្រាប់អ្នក",
    "हिन्दी समाचार",
    "Fête foraine: the catalogue",
    "Plan for a replica in the Haus",
    "Planned replicas in two Häuser",
    "ΤΑΞΙΔΙ στην Ελλάδα, ёлка",
    "Straße in Łódź, Øresund, İzmir ışık, مدرسة أحمد",
    "Aujourd’hui: le porte-monnaie e-book, COVID-19 et U.S.A. 3.5",
    "Weekend с кемто",
    "Gruesse_aus_Muenchen Aarhus",
    "Übungs-Bücher für Malmo\u{308}",
];

async fn store_with_titles(path: &Path) -> Store {
    let store = Store::open(path, Durability::Full).await.unwrap();
    let journal = SqliteJournal::new(store.clone());
    for title in TITLES {
        let id = VideoId::generate();
        let video = json!({"v": 1, "id": id, "title": title, "description": "", "visibility": "public",
            "state": "queued", "created_at": "2026-01-02T03:04:05Z", "generation": 1,
            "original": {"len_bytes": 1, "file_name": "f"}});
        let change = Change::new().put_imported(RecordKey::video(id), Expect::Absent, &video).unwrap();
        journal.commit(change).await.unwrap();
    }
    store
}

/// The numbers of the titles that the search finds.
async fn found(store: &Store, words: &str) -> Vec<usize> {
    let listing = VideoListing { search: Some(words.to_owned()), limit: 100, ..VideoListing::default() };
    let videos = store.videos(&listing).await.unwrap();
    let mut found: Vec<_> =
        videos.iter().map(|(video, _)| TITLES.iter().position(|title| *title == video.title).unwrap()).collect();
    found.sort_unstable();
    found
}

#[tokio::test]
async fn words_are_found_without_accents_and_inside_titles_without_spaces() {
    let dir = tempfile::tempdir().unwrap();
    let store = store_with_titles(&dir.path().join("catalog.db")).await;
    for (words, title) in [
        ("東京 タワー 夜景 撮影 iphone 2024 2024年 京 年 東京タワーの夜景 ﾀﾜｰ ＩＰＨＯＮＥ", 0),
        ("人民 共和国 𰻞𰻞面 𰻞 面", 1),
        ("ไทย วันนี้ ที่ กรุงเทพ ก", 2),
        ("대학교 도서관 서울대 서 \u{1103}\u{1162}\u{1112}\u{1161}\u{11a8}", 3),
        ("ຕອນ ເຊົ້າ", 4),
        ("ខ្មែរ ខ្មែរសម្រាប់ អ្នក", 5),
        ("हिन्दी समा", 6),
        ("fete FORAINE cat catalogues", 7),
        ("ταξίδι ελλαδα ΕΛΛΆΔΑ елка ЁЛКА", 10),
        ("strasse STRAẞE lodz łódź oresund izmir isik IŞIK مدرسه احمد أَحْمَد", 11),
    ] {
        for word in words.split(' ') {
            assert_eq!(found(&store, word).await, [title], "{word}");
        }
    }
    assert_eq!(found(&store, "夜景 東京").await, [0]);
    for absent in ["京東", "夜タ", "log", "ण", "東京 ไทย"] {
        assert_eq!(found(&store, absent).await, [0_usize; 0], "{absent}");
    }
}

#[tokio::test]
async fn words_are_found_joined_or_apart_and_with_spelled_out_umlauts() {
    let dir = tempfile::tempdir().unwrap();
    let store = store_with_titles(&dir.path().join("catalog.db")).await;
    for (searches, title) in [
        ("aujourdhui le|aujourd'hui|portemonnaie ebooks|monnaie|porte monnaie|covid19 usa", 12),
        ("week-end кем-то|week end|week-en", 13),
        ("Grüße München|mün|Århus", 14),
        ("uebungsbuecher malmoe|fuer buecher|ubungsbucher|Übungsbücher", 15),
    ] {
        for words in searches.split('|') {
            assert_eq!(found(&store, words).await, [title], "{words}");
        }
    }
    for absent in ["35", "leporte", "loedz", "week-day"] {
        assert_eq!(found(&store, absent).await, [0_usize; 0], "{absent}");
    }
}

/// The last word of a search may be incomplete and has its own rules, so each word is tried at each position.
#[tokio::test]
async fn every_word_of_a_search_is_found_in_longer_and_shorter_forms() {
    let dir = tempfile::tempdir().unwrap();
    let store = store_with_titles(&dir.path().join("catalog.db")).await;
    for words in [
        "plan replica haus",
        "replica haus plan",
        "haus plan replica",
        "planned replicas häuser",
        "replicas häuser planned",
        "häuser planned replicas",
    ] {
        assert_eq!(found(&store, words).await, [8, 9], "{words}");
    }
}

#[tokio::test]
async fn index_of_an_older_version_is_built_again() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("catalog.db");
    store_with_titles(&path).await.close().await;
    let options = SqliteConnectOptions::new().filename(&path);
    for (version, empty_index) in [
        (
            4,
            "DROP TABLE video_search;
             CREATE VIRTUAL TABLE video_search USING fts5 (title, description, content = '', contentless_delete = 1,
                 tokenize = 'unicode61 remove_diacritics 2', prefix = '2 3')",
        ),
        (7, "INSERT INTO video_search (video_search) VALUES ('delete-all')"),
        (8, "INSERT INTO video_search (video_search) VALUES ('delete-all')"),
    ] {
        let mut database = SqliteConnection::connect_with(&options).await.unwrap();
        let migration = sqlx::query("DELETE FROM _sqlx_migrations WHERE version = ?").bind(version);
        migration.execute(&mut database).await.unwrap();
        let old_words = "INSERT INTO video_search (rowid, title, description)
             SELECT row_id, json_extract(value, '$.title'), '' FROM videos JOIN records ON key = record_key";
        for statement in [empty_index, old_words] {
            sqlx::raw_sql(statement).execute(&mut database).await.unwrap();
        }
        database.close().await.unwrap();
        let store = Store::open(&path, Durability::Full).await.unwrap();
        for (word, title) in [("夜景", 0), ("fete", 7), ("елка", 10), ("ebook", 12)] {
            assert_eq!(found(&store, word).await, [title], "{word}, version {version}");
        }
        store.close().await;
    }
}
