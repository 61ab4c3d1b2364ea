//! No result, count, order or corrected spelling comes from a text that the caller may not read.

use reqwest::Method;
use serde_json::{Value, json};

use super::{Library, ask};

/// The video `secret` would add results, make a word frequent or known, offer a spelling, or split a compound.
const QUESTIONS: [&str; 9] = [
    "otter heron",
    "otter heron&limit=1",
    "otter",
    "ott",
    "garden",
    "volcano",
    "vulcano",
    "\"a volcano\"",
    "Regenjacke",
];

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn hidden_videos_and_replaced_captions_change_no_answer() {
    let mut library = Library::of(&[
        ("first", "en", "An otter.~An otter.~The Gorden."),
        ("second", "en", "A heron.~A heron.~A heron.~A heron.~An otter."),
        ("third", "de", "Eine Jacke."),
    ])
    .await;
    library.indexed().await;
    library.check(&[("garden", "first"), ("vulcano", "")]).await;
    let before = answers(&library).await;

    library.add("secret", "public").await;
    library.say("secret", "en", &format!("{}A volcano.|The garden.", "An otter.|".repeat(50))).await;
    library.say("secret", "de", "Der Regen.").await;
    library.edit("secret", json!({"title": "Otter", "tags": ["volcano"]})).await;
    // The plain search stops counting above this number of sentences.
    library.add("long", "private").await;
    library.say("long", "en", &vec!["Otter."; 20_001].join("|")).await;
    library.indexed().await;
    let owner = library.people.owner.clone();
    let unchanged = async |reason: &str| {
        // The owner's searches would fill a cache.
        ask(&owner, "vulcano garden Regenjacke").await;
        for (answer, earlier) in answers(&library).await.iter().zip(&before) {
            assert_eq!(answer, earlier, "{reason}");
        }
    };
    let shown = [("garden", "secret"), ("vulcano", "secret")];
    for narrower in [
        json!({"visibility": "private"}),
        json!({"visibility": "unlisted"}),
        json!({"available_from": "2199-01-01T00:00:00Z"}),
    ] {
        library.check(&shown).await;
        library.edit("secret", narrower.clone()).await;
        unchanged(&narrower.to_string()).await;
        let by_address = if narrower["visibility"] == "unlisted" { "secret" } else { "" };
        library.check(&[(&format!("vulcano&video={}", library.ids["secret"]), by_address)]).await;
        library.edit("secret", json!({"visibility": "public", "available_from": null})).await;
    }
    assert_eq!(owner.status(Method::DELETE, &library.path("secret", "")).await, 204);
    unchanged("in the trash").await;
    assert_eq!(ask(&owner, "volcano").await["items"], json!([]));
    owner.send(Method::POST, &library.path("secret", "/restore"), json!({}), 200).await;
    library.indexed().await;
    library.check(&shown).await;

    library.say("secret", "en", "A meadow.").await;
    library.check(&[("garden", "first")]).await;
    library.indexed().await;
    library.check(&[("garden", "first"), ("where is the meadow", "secret")]).await;
}

async fn answers(library: &Library) -> Vec<(&'static str, Value)> {
    let mut answers = Vec::new();
    for caller in [&library.people.anonymous, &library.people.viewer] {
        for question in QUESTIONS {
            answers.push((question, ask(caller, question).await));
        }
    }
    answers
}
