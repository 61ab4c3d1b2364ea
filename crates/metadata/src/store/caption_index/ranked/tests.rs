use rand::{RngExt as _, SeedableRng as _, rngs::StdRng, seq::IndexedRandom as _};
use serde_json::json;
use triton_api::VideoId;
use triton_captions::Sentence;

use super::{
    super::{CaptionIndex, CaptionText, tests::Library},
    ListViewer, RankedRequest, RankedVideo,
};

async fn add(library: &Library, visibility: &str, language: &str, lines: &[String]) -> VideoId {
    let id = VideoId::generate();
    library.put(id, "Lesson", &[language], json!({"visibility": visibility})).await;
    let sentence =
        |(at, text): (u64, &String)| Sentence { start_ms: at * 1000, end_ms: at * 1000 + 900, text: text.clone() };
    let sentences: Vec<Sentence> = (0..).zip(lines).map(sentence).collect();
    let missing = library.index.missing(i64::MAX, 1).await.unwrap();
    library.index.add(&[CaptionText::new(&missing[0], &sentences)]).await.unwrap();
    library.index.add_details().await.unwrap();
    id
}

async fn ask(library: &Library, question: &str) -> Vec<RankedVideo> {
    let request = RankedRequest { question: question.to_owned(), limit: 100, sentences: 3, ..RankedRequest::default() };
    library.index.best(request).await.unwrap_or_else(|error| panic!("{question:?}: {error:?}"))
}

#[tokio::test]
async fn words_that_are_too_frequent_for_a_lookup_still_count() {
    let dir = tempfile::tempdir().unwrap();
    let library = Library::open(dir.path()).await;
    let lines = [vec!["Click the layer."; 700], vec!["Move on."; 300], vec!["Now we are moving all these layers."]];
    add(&library, "public", "en", &lines.concat().into_iter().map(str::to_owned).collect::<Vec<_>>()).await;
    let found = ask(&library, "how do I move a layer?").await;
    assert_eq!(found[0].sentences[0].text, "Now we are moving all these layers.");
    assert_eq!(ask(&library, "xylophone layers").await[0].match_times_ms.len(), 100);
}

#[tokio::test]
async fn chance_and_function_words_mislead_no_question() {
    let dir = tempfile::tempdir().unwrap();
    let library = Library::open(dir.path()).await;
    library.put(VideoId::generate(), "Customer support", &[], json!({})).await;
    let ports = add(&library, "public", "en", &["Each port is a door.".to_owned()]).await;
    add(&library, "public", "de", &["Das ist die Zelle.".to_owned()]).await;
    assert_eq!(ask(&library, "what is a port?").await[0].video.id, ports);
    for question in ["what is kubernetes?", "Was ist die Mitose?"] {
        assert_eq!(ask(&library, question).await, [], "{question}");
    }
}

#[tokio::test]
async fn any_question_finds_all_plain_results_and_ignores_hidden_videos() {
    let pieces = [
        " ",
        " ",
        " ",
        " ",
        " ",
        "\"",
        "“",
        "-",
        "'",
        ".",
        "*",
        "_",
        "(",
        ":",
        "\0",
        "\u{301}",
        "\u{640}",
        "\u{fdfa}",
        "\u{e000}",
        "\u{200b}",
        "the",
        "AND",
        "NEAR",
        "wasser",
        "wasesr",
        "kreislauf",
        "Köln",
        "élevées",
        "3",
        "東京",
        "都",
        "ｶﾞ",
        "ที่",
        "İ",
        "ёлка",
        "😀",
    ];
    let mut random = StdRng::seed_from_u64(1);
    let mut texts = |count: usize, length: usize| -> Vec<String> {
        let mut text = || (0..random.random_range(1..length)).map(|_| *pieces.choose(&mut random).unwrap()).collect();
        (0..count).map(|_| text()).collect()
    };
    let dir = tempfile::tempdir().unwrap();
    let library = Library::open(dir.path()).await;
    for language in ["en", "de", "fr", "ja", "und"] {
        add(&library, "public", language, &texts(8, 12)).await;
    }
    let (questions, mut answers) = (texts(150, 8), Vec::new());
    for question in &questions {
        let best = ask(&library, question).await;
        if !question.contains(super::question::QUOTES) {
            for id in library.found(question, ListViewer::Public).await {
                assert!(best.iter().any(|found| found.video.id == id && !found.sentences.is_empty()), "{question:?}");
            }
        }
        answers.push(best);
    }
    assert!(answers.iter().filter(|best| !best.is_empty()).count() > 50);
    for language in ["de", "ru"] {
        add(&library, "private", language, &[texts(500, 12), questions.clone()].concat()).await;
    }
    for (question, before) in questions.iter().zip(answers) {
        assert_eq!(ask(&library, question).await, before, "{question:?}");
    }
}

#[tokio::test]
async fn index_of_version_4_answers_while_its_terms_are_added() {
    let dir = tempfile::tempdir().unwrap();
    let (file, mut library) = (dir.path().join("captions.db"), Library::open(dir.path()).await);
    let id = VideoId::generate();
    library.put(id, "Storage", &["en"], json!({})).await;
    let lines = ["Replicas never lose data."];
    library.index_all(&lines).await;
    let earlier = "DROP TABLE sentence_terms; DROP TABLE known_stems; ALTER TABLE texts DROP COLUMN sentence_count;
                   PRAGMA user_version = 4";
    sqlx::raw_sql(earlier).execute(&library.index.connections().await.unwrap().writer).await.unwrap();
    library.index.close().await;

    library.index = CaptionIndex::new(&file, &library.store);
    assert_eq!(library.found("replicas", ListViewer::Public).await, [id]);
    assert_eq!(ask(&library, "lose data").await[0].sentences[0].text, lines[0]);
    assert_eq!(ask(&library, "storage").await.len(), 1);
    assert_eq!(library.index.count_missing().await.unwrap(), 2);
    assert_eq!(library.index_all(&lines).await, 1);
    library.index.add_details().await.unwrap();
    assert_eq!(library.index.count_missing().await.unwrap(), 0);
    assert_eq!(ask(&library, "can I lose a replcia?").await[0].matched_words, ["Replicas", "lose"]);
}
