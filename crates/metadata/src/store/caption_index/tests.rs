use std::path::Path;

use serde_json::{Value, json};
use sqlx::Row as _;
use triton_api::{BlobHash, UserId, VideoId, rest::video::VideoSort};
use triton_captions::{Sentence, sentences};
use triton_records::{RecordKey, audience::Memberships};

use super::{
    super::{Durability, During as _, Learning, ListViewer, Store, StoreError, VideoListing},
    CaptionIndex, CaptionText, FoundPlace, SearchRequest,
    search::COUNTED_SENTENCES_MAX,
};
use crate::journal::{Change, Expect, Journal as _, SqliteJournal};

/// A store with its index of captions.
pub(super) struct Library {
    pub(super) store: Store,
    journal: SqliteJournal,
    pub(super) index: CaptionIndex,
}

impl Library {
    pub(super) async fn open(dir: &Path) -> Self {
        let store = Store::open(&dir.join("catalog.db"), Durability::Full).await.unwrap();
        let index = CaptionIndex::new(&dir.join("captions.db"), &store);
        Self { journal: SqliteJournal::new(store.clone()), store, index }
    }

    /// Writes a video with captions in these languages.
    pub(super) async fn put(&self, id: VideoId, title: &str, captions: &[&str], more: Value) {
        let captions = captions.iter().map(|language| {
            json!({"language": language, "kind": "subtitles", "file": format!("{language}-1.vtt"),
                "blake3": BlobHash::of(b"")})
        });
        let mut video = json!({"v": 1, "id": id, "title": title, "description": "", "visibility": "public",
            "state": "ready", "created_at": "2026-01-02T03:04:05Z", "generation": 1,
            "original": {"len_bytes": 1, "file_name": "f"}, "captions": captions.collect::<Vec<_>>()});
        let Value::Object(more) = more else { panic!("not an object") };
        video.as_object_mut().unwrap().extend(more);
        let change = Change::new().put_imported(RecordKey::video(id), Expect::Anything, &video).unwrap();
        self.journal.commit(change).await.unwrap();
    }

    /// Indexes all missing captions with the same text.
    pub(super) async fn index_all(&self, lines: &[&str]) -> usize {
        let cue = |(second, line): (usize, &&str)| format!("\n00:{second:02}.000 --> 00:{second:02}.900\n{line}\n");
        let webvtt = format!("WEBVTT\n{}", lines.iter().enumerate().map(cue).collect::<String>());
        let missing = self.index.missing(i64::MAX, 100).await.unwrap();
        let texts: Vec<_> = missing.iter().map(|missing| CaptionText::new(missing, &sentences(&webvtt))).collect();
        self.index.add(&texts).await.unwrap();
        while self.index.remove_unused().await.unwrap() {}
        missing.len()
    }

    async fn page(&self, words: &str, viewer: ListViewer, after: Option<FoundPlace>) -> Vec<(VideoId, FoundPlace)> {
        let request = SearchRequest { words: words.to_owned(), viewer, after, limit: 2 };
        let found = self.index.search(&request).await.unwrap();
        for found in &found {
            let sentences = self.index.sentences(words, &[found.video.id]).await.unwrap().remove(&found.video.id);
            assert_eq!(found.sentences, sentences.unwrap_or_default(), "{words}");
        }
        found.into_iter().map(|found| (found.video.id, found.place)).collect()
    }

    pub(super) async fn found(&self, words: &str, viewer: ListViewer) -> Vec<VideoId> {
        self.page(words, viewer, None).await.into_iter().map(|(id, _)| id).collect()
    }
}

#[tokio::test]
async fn sentences_are_found_with_their_times() {
    let dir = tempfile::tempdir().unwrap();
    let library = Library::open(dir.path()).await;
    let id = VideoId::generate();
    library.put(id, "Lesson 3", &["en", "de"], json!({})).await;
    assert!(library.found("evaporation", ListViewer::Public).await.is_empty(), "before it is indexed");
    let lines = ["The sun warms the sea.", "Evaporation begins: 蒸発する水.", "No evaporation at night."];
    assert_eq!(library.index_all(&lines).await, 2);
    assert_eq!(library.index_all(&lines).await, 0, "nothing is missing any more");
    for words in ["evaporation", "SUN sea", "蒸発", "night evap", "lesson"] {
        assert_eq!(library.found(words, ListViewer::Public).await, [id], "{words}");
    }
    for words in ["sun night", "evap night", "\"", ""] {
        assert!(library.found(words, ListViewer::Public).await.is_empty(), "{words}");
    }
    let found = library.index.sentences("evaporation", &[id]).await.unwrap().remove(&id).unwrap();
    let found: Vec<_> = found.iter().map(|one| (one.start_ms, one.language.to_string(), one.text.as_str())).collect();
    assert_eq!(found.len(), 4, "{found:?}");
    assert!(found.contains(&(1000, "de".to_owned(), "Evaporation begins: 蒸発する水.")), "{found:?}");
}

#[tokio::test]
async fn words_are_found_once_across_the_end_of_a_caption() {
    let dir = tempfile::tempdir().unwrap();
    let library = Library::open(dir.path()).await;
    let id = VideoId::generate();
    library.put(id, "a title", &["de"], json!({})).await;
    let lines = [
        "<v Jördis>heute geht es um das schwarze",
        "Meer und die E-Autos.",
        "Danach 温室",
        "効果の話",
        "「二酸",
        "「化炭素",
    ];
    library.index_all(&lines).await;
    for (words, starts_ms) in [
        ("schwarze Meer", &[0][..]),
        ("geht es um das schwarze meer und d", &[0]),
        ("das schwarze", &[0]),
        ("joerdis", &[0]),
        ("meer und", &[1000]),
        ("eautos", &[1000]),
        ("温室効果", &[2000]),
        ("二酸化炭素", &[4000]),
        ("heute meer", &[]),
        ("autos danach", &[]),
    ] {
        let sentences = library.index.sentences(words, &[id]).await.unwrap().remove(&id).unwrap_or_default();
        assert_eq!(sentences.iter().map(|one| one.start_ms).collect::<Vec<_>>(), starts_ms, "{words}");
        assert_eq!(library.found(words, ListViewer::Public).await.len(), starts_ms.len(), "{words}");
    }
}

#[tokio::test]
async fn other_forms_are_found_after_the_typed_words() {
    let dir = tempfile::tempdir().unwrap();
    let library = Library::open(dir.path()).await;
    let [other, typed, title] = [(); 3].map(|()| VideoId::generate());
    for (id, name, lines) in [
        (typed, "a title", &["Zwei Zellen im Haus."][..]),
        (other, "a title", &["Eine Zelle.", "Noch eine Zelle.", "She explained the replica: a video."]),
        (title, "Die Zelle", &["Nothing."]),
    ] {
        library.put(id, name, &["en"], json!({})).await;
        library.index_all(lines).await;
    }
    for (words, expected) in [
        ("Häuser", typed),
        ("haus zelle", typed),
        ("Replicas", other),
        ("explains videos", other),
        ("explaining vid", other),
    ] {
        assert_eq!(library.found(words, ListViewer::Public).await, [expected], "{words}");
        assert_eq!(library.index.sentences(words, &[expected]).await.unwrap()[&expected].len(), 1, "{words}");
    }
    let first = library.page("zellen", ListViewer::Public, None).await;
    let second = library.page("zellen", ListViewer::Public, Some(first[1].1.clone())).await;
    let found: Vec<VideoId> = first.iter().chain(&second).map(|(id, _)| *id).collect();
    assert_eq!(found, [title, typed, other]);
}

#[tokio::test]
async fn nothing_depends_on_videos_that_the_person_may_not_see() {
    let dir = tempfile::tempdir().unwrap();
    let library = Library::open(dir.path()).await;
    let (owner, friend) = (UserId::generate(), UserId::generate());
    let ids = [(); 6].map(|()| VideoId::generate());
    let access = json!({"owner": owner, "users": [friend], "groups": [], "epoch": 0});
    for (number, id) in ids.iter().enumerate() {
        let visibility = ["public", "private", "unlisted"][number % 3];
        let created_at = format!("2026-01-02T03:04:0{number}Z");
        let more = json!({"visibility": visibility, "access": access, "created_at": created_at});
        library.put(*id, "a title", &["en"], more).await;
    }
    library.index_all(&["Replicas never lose data."]).await;
    let person = |id, own| ListViewer::Person {
        id,
        groups: Vec::new(),
        own,
        is_admin: false,
        can_edit: true,
        learning: Learning::default(),
        memberships: Memberships::default(),
    };
    // All pages of two videos, from the newest to the oldest one.
    for (viewer, expected) in [
        (ListViewer::Public, vec![3, 0]),
        (person(UserId::generate(), true), vec![3, 0]),
        (person(friend, true), vec![4, 3, 1, 0]),
        (person(owner, true), vec![5, 4, 3, 2, 1, 0]),
        (ListViewer::Administrator, vec![5, 4, 3, 2, 1, 0]),
    ] {
        let (mut found, mut after) = (Vec::new(), None);
        loop {
            let page = library.page("replicas", viewer.clone(), after).await;
            found.extend(page.iter().map(|(id, _)| *id));
            after = page.last().map(|(_, place)| place.clone());
            if page.len() < 2 {
                break;
            }
        }
        let expected: Vec<VideoId> = expected.into_iter().map(|number: usize| ids[number]).collect();
        assert_eq!(found, expected, "{viewer:?}");
    }
    for words in ["replicas", "re"] {
        let found = library.index.sentences(words, &ids).await.unwrap();
        assert!(found.len() == ids.len() && found.values().all(|found| found.len() == 1), "{words}: {found:?}");
    }
}

#[tokio::test]
async fn unfinished_and_failed_videos_are_listed_for_their_owner_and_administrators() {
    let dir = tempfile::tempdir().unwrap();
    let library = Library::open(dir.path()).await;
    let owner = UserId::generate();
    let access = json!({"owner": owner, "users": [], "groups": [], "epoch": 0});
    let published = json!({"generation": 1, "width": 1, "height": 1, "duration_ms": 1, "renditions": [],
        "poster": false, "storyboard": false});
    for (title, state, published) in [
        ("a ready", "ready", &published),
        ("b processing", "processing", &Value::Null),
        ("c playing", "failed", &published),
        ("d failed", "failed", &Value::Null),
        ("e uploading", "uploading", &Value::Null),
    ] {
        let more = json!({"state": state, "published": published, "access": access});
        library.put(VideoId::generate(), title, &[], more).await;
    }
    let person = |id, is_admin| ListViewer::Person {
        id,
        groups: Vec::new(),
        own: false,
        is_admin,
        can_edit: true,
        learning: Learning::default(),
        memberships: Memberships::default(),
    };
    for (viewer, expected) in [
        (ListViewer::Public, 3),
        (person(UserId::generate(), false), 3),
        (person(UserId::generate(), true), 5),
        (person(owner, false), 5),
        (ListViewer::Owner(owner), 5),
        (ListViewer::Administrator, 5),
    ] {
        let listing = VideoListing { sort: VideoSort::Title, limit: 9, viewer: viewer.clone(), ..Default::default() };
        let listed = library.store.videos(&listing).await.unwrap();
        let titles: Vec<_> = listed.iter().map(|(video, _)| video.title.as_str()).collect();
        assert_eq!(
            titles,
            ["a ready", "b processing", "c playing", "d failed", "e uploading"][..expected],
            "{viewer:?}"
        );
        assert_eq!(library.found("uploading", viewer.clone()).await.len(), usize::from(expected == 5), "{viewer:?}");
    }
}

#[tokio::test]
async fn very_common_words_find_all_videos_in_the_order_of_their_creation() {
    let dir = tempfile::tempdir().unwrap();
    let library = Library::open(dir.path()).await;
    let ids = [(); 4].map(|()| VideoId::generate());
    for (number, id) in ids.iter().enumerate() {
        let visibility = if number == 3 { "private" } else { "public" };
        let created_at = format!("2026-01-02T03:04:0{number}Z");
        library.put(*id, "a title", &["en"], json!({"visibility": visibility, "created_at": created_at})).await;
    }
    // The latest captions come first.
    let missing = library.index.missing(i64::MAX, 10).await.unwrap();
    for (missing, count) in missing.iter().zip([2, 1, 3, COUNTED_SENTENCES_MAX]) {
        let sentence = Sentence { start_ms: 0, end_ms: 1, text: "and the sea".to_owned() };
        let text = CaptionText::new(missing, &vec![sentence; count as usize]);
        library.index.add(&[text]).await.unwrap();
    }
    let first = library.page("the", ListViewer::Public, None).await;
    let second = library.page("the", ListViewer::Public, Some(first[1].1.clone())).await;
    let found: Vec<VideoId> = first.iter().chain(&second).map(|(id, _)| *id).collect();
    assert_eq!(found, [ids[2], ids[1], ids[0]]);
}

#[tokio::test]
async fn deleted_captions_and_videos_vanish_before_the_index_knows() {
    let dir = tempfile::tempdir().unwrap();
    let library = Library::open(dir.path()).await;
    let [kept, changed, trashed] = [(); 3].map(|()| VideoId::generate());
    for id in [kept, changed, trashed] {
        library.put(id, "a title", &["en"], json!({})).await;
    }
    library.index_all(&["Replicas"]).await;
    library.put(changed, "a title", &[], json!({})).await;
    library.put(trashed, "a title", &["en"], json!({"deleted_at": "2026-01-02T03:04:05Z"})).await;
    assert_eq!(library.found("replicas", ListViewer::Administrator).await, [kept]);
    library.index_all(&[]).await;
    library.put(trashed, "a title", &["en"], json!({})).await;
    assert_eq!(library.found("replicas", ListViewer::Public).await.len(), 2, "a restored video is found at once");
    library.put(changed, "a title", &["en"], json!({})).await;
    assert_eq!(library.index_all(&["Replicas"]).await, 1, "the index has forgotten the deleted captions");
}

#[tokio::test]
async fn ids_of_texts_are_never_reused() {
    let dir = tempfile::tempdir().unwrap();
    let library = Library::open(dir.path()).await;
    let mut texts = Vec::new();
    for _ in 0..2 {
        let id = VideoId::generate();
        library.put(id, "a title", &["en"], json!({})).await;
        library.index_all(&["Replicas"]).await;
        let index = library.index.connections().await.unwrap();
        let text = sqlx::query("SELECT id FROM texts").fetch_one(&index.readers).await.unwrap();
        texts.push(text.get::<i64, _>(0));
        library.put(id, "a title", &[], json!({})).await;
        library.index_all(&[]).await;
    }
    assert_ne!(texts[0], texts[1], "a search that still has the first id would show another video's sentences");
}

#[tokio::test]
async fn damaged_and_outdated_indexes_are_built_again() {
    let dir = tempfile::tempdir().unwrap();
    let (file, id) = (dir.path().join("captions.db"), VideoId::generate());
    let mut library = Library::open(dir.path()).await;
    library.put(id, "a title", &["en"], json!({})).await;
    library.index_all(&["Replicas"]).await;
    for damage in ["no database", "other version", "damaged pages"] {
        library.index.close().await;
        match damage {
            "no database" => std::fs::write(&file, "x".repeat(10_000)).unwrap(),
            "other version" => {
                let pool = sqlx::SqlitePool::connect(&format!("sqlite://{}", file.display())).await.unwrap();
                sqlx::query("PRAGMA user_version = 99").execute(&pool).await.unwrap();
                pool.close().await;
            }
            _ => {
                let mut content = std::fs::read(&file).unwrap();
                content[4096..].fill(0xaa);
                std::fs::write(&file, content).unwrap();
            }
        }
        library.index = CaptionIndex::new(&file, &library.store);
        let missing = || library.index.missing(i64::MAX, 10);
        let (first, second) = tokio::join!(missing(), missing());
        for missing in [first, second] {
            // The file opens, but a query finds the damage.
            assert!(matches!(missing, Ok(_) | Err(StoreError::IndexDeleted)), "{damage}: {missing:?}");
        }
        assert_eq!(library.index_all(&["Replicas"]).await, 1, "{damage}");
        assert_eq!(library.found("replicas", ListViewer::Public).await, [id], "{damage}");
    }
}

#[tokio::test]
async fn index_that_was_deleted_during_its_use_is_built_again() {
    let dir = tempfile::tempdir().unwrap();
    let library = Library::open(dir.path()).await;
    let id = VideoId::generate();
    library.put(id, "a title", &["en"], json!({})).await;
    library.index_all(&["Replicas"]).await;
    let earlier = library.index.connections().await.unwrap();
    std::fs::remove_file(dir.path().join("captions.db")).unwrap();
    assert_eq!(library.index_all(&["Replicas"]).await, 1);
    assert_eq!(library.found("replicas", ListViewer::Public).await, [id]);
    // A search that began earlier finds its connections closed.
    let result = sqlx::query("SELECT 1").fetch_one(&earlier.readers).await.during("searching");
    assert!(matches!(library.index.checked(&earlier, result).await, Err(StoreError::IndexDeleted)));
}

#[tokio::test]
async fn damage_in_the_store_does_not_delete_the_index() {
    let dir = tempfile::tempdir().unwrap();
    let mut library = Library::open(dir.path()).await;
    let id = VideoId::generate();
    library.put(id, "a title", &["en"], json!({})).await;
    library.index_all(&["Replicas"]).await;
    let pages = sqlx::query_scalar("SELECT rootpage FROM sqlite_schema WHERE tbl_name = 'captions'");
    let pages: Vec<u32> = pages.fetch_all(&library.store.readers).await.unwrap();
    library.index.close().await;
    library.store.close().await;
    let path = dir.path().join("catalog.db");
    let intact = std::fs::read(&path).unwrap();
    let mut damaged = intact.clone();
    for page in pages {
        damaged.chunks_mut(4096).nth(page as usize - 1).unwrap().fill(0xaa);
    }
    for (content, is_damaged) in [(damaged, true), (intact, false)] {
        std::fs::write(&path, content).unwrap();
        library.index = CaptionIndex::new(&dir.path().join("captions.db"), &library.store);
        let missing = library.index.missing(i64::MAX, 10).await;
        match missing {
            Err(StoreError::Query { .. }) => assert!(is_damaged),
            missing => assert_eq!(missing.unwrap(), [], "the text is still in the index"),
        }
        library.index.close().await;
    }
}
