//! The order of videos and moments.

use serde_json::{Value, json};
use triton_records::RecordKey;

use super::{Library, ask};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn best_video_and_its_best_moment_come_first() {
    // `left` and `right` mirror each other, so that no order of equal scores passes.
    let mut library = Library::of(&[
        ("bike", "en", "The chain is rusty.~Loosen the Wheel to tighten both chains.~A wheel is round."),
        ("chat", "en", "How do I do it, and what is the point of it?"),
        ("left", "en", "Copper.|Kettle.~Velvet.~Curtain.~Maple syrup.|Hm.|Hm.|Hm hm.~Lemon hm.|Hm.|Hm.|Hm tart.~Hm."),
        ("right", "en", "Velvet.|Curtain.~Copper.~Kettle.~Lemon tart.|Hm.|Hm.|Hm hm.~Maple hm.|Hm.|Hm.|Hm syrup.~Hm."),
        ("early", "en", "Granite.~Granite.~Granite."),
        ("rare", "en", "Granite.~Obsidian.~Granite."),
        ("late", "en", "Granite.~Granite.~Granite."),
    ])
    .await;
    library.indexed().await;
    let question = "How do I tighten the chain of a wheel?";
    let cases = [
        (question, "bike@10"),
        ("kettle copper", "left right"),
        ("curtain velvet", "right left"),
        // The unknown word keeps the plain search from deciding these.
        ("maple syrup xqzzy", "left right"),
        ("lemon tart xqzzy", "right left"),
        ("granite obsidian", "rare@10 .."),
        ("xqzzy rusty vvkkw", "bike@0"),
        ("xqzzy vvkkw", ""),
        ("?!", ""),
        ("", ""),
        ("how do I", "chat .."),
        (r#""maple syrup""#, "left@31"),
        (r#""lemon tart" granite"#, "right@31"),
        (r#""syrup maple" granite"#, ""),
        (r#""both chain" granite"#, ""),
        (r#"rusty" OR NEAR(*"#, "bike"),
    ];
    library.check(&cases).await;

    let found = ask(&library.people.anonymous, question).await["items"][0].take();
    let best = json!({"start_ms": 10_000, "end_ms": 10_900, "text": "Loosen the Wheel to tighten both chains.",
        "language": "en", "source": "speech"});
    assert_eq!(found["sentences"][0], best);
    assert_eq!((&found["matches"], &found["match_times_ms"]), (&json!(3), &json!([0, 10_000, 20_000])));
    let words = &found["matched_words"];
    for (word, is_marked) in [("Wheel", true), ("wheel", true), ("chains", true), ("Loosen", false)] {
        assert_eq!(words.as_array().unwrap().contains(&json!(word)), is_marked, "{word}: {words}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn title_with_another_letter_does_not_come_first() {
    let mut library = Library::of(&[("spoken", "en", "Vitamin D needs sunlight.~Hm.~Hm.")]).await;
    library.add("other", "public").await;
    library.edit("other", json!({"title": "Vitamin C basics"})).await;
    library.indexed().await;
    library.check(&[("vitamin d", "spoken@0 other"), ("what is vitamin D for?", "spoken@0 other")]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn titles_come_first_and_tags_chapters_and_descriptions_count() {
    let mut library = Library::of(&[("spoken", "en", "Ocean currents.|Ocean currents, ocean currents!~Hm.")]).await;
    for (name, details) in [
        ("typed", json!({"title": "Ocean currents"})),
        ("reversed", json!({"title": "Currents: ocean"})),
        ("titled", json!({"title": "Glaciers", "description": "Deserts"})),
        ("described", json!({"title": "Deserts", "description": "Glaciers"})),
        ("tagged", json!({"tags": ["Geology"]})),
        ("phrase", json!({"title": "To be or not to be"})),
    ] {
        library.add(name, "public").await;
        library.edit(name, details).await;
    }
    // The chapters of a file are in no description.
    let key = RecordKey::from(RecordKey::video(library.ids["spoken"].parse().unwrap()));
    let mut record = library.web.running().store().get::<Value>(&key).await.unwrap().unwrap().value;
    record["published"]["chapters"] = json!([{"start_ms": 0, "title": "Plankton"}]);
    library.web.put_record(key, record).await;
    library.indexed().await;
    let cases = [
        ("ocean currents", "typed reversed spoken"),
        ("currents ocean", "reversed typed spoken"),
        ("to be or not to be", "phrase .."),
        ("why do glaciers melt", "titled described"),
        ("why do deserts grow", "described titled"),
        ("what is geology", "tagged"),
        ("who eats plankton", "spoken"),
    ];
    library.check(&cases).await;
    let page = ask(&library.people.anonymous, "what is geology").await;
    assert_eq!(page["items"][0]["matched_words"], json!(["Geology"]));

    library.edit("tagged", json!({"title": "Fossils", "tags": []})).await;
    // These answers must not wait for the index.
    library.check(&[("fossils", "tagged"), ("what is geology", "")]).await;
    library.indexed().await;
    library.check(&[("how old are fossils", "tagged")]).await;
}
