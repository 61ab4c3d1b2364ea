//! The words that count as a typed word.

use serde_json::json;

use super::{Library, ask, items};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn forms_compounds_and_mistyped_words_are_found() {
    let mut library = Library::of(&[
        ("en", "en", "A connection.~Photosynthesis needs light.~A frog in the garden.~They sang Bailando."),
        ("de", "de-AT", "Zwei Bedeutungen.~Die Wasserpumpe klemmt.~Eine Suppe aus Kartoffeln.~Die Zeit der Arbeit."),
        ("es", "es", "Ayer cantábamos."),
        ("fr", "fr", "Ils travaillaient."),
        ("und", "und", "An adjustment.~Zwei Entdeckungen.~The warden."),
    ])
    .await;
    library.indexed().await;
    let cases = [
        // These forms differ by more than a typing mistake.
        ("connected", "en@0"),
        ("bedeuten", "de@0"),
        ("cantaron", "es"),
        ("travaillerons", "fr"),
        ("adjusting", "und@0"),
        ("entdecken", "und@10"),
        // The rules of Spanish do not apply to an English track.
        ("bailaríamos", ""),
        ("Pumpe", "de@10"),
        ("Wasser xqzzy", "de@10"),
        ("Kartoffelsuppe", "de@20"),
        ("Arbeitszeit", "de@30"),
        ("photosyntesis", "en@10"),
        ("photossynthesis", "en@10"),
        ("photosinthesis", "en@10"),
        ("hpotosynthesis", "en@10"),
        ("ligth", "en@10"),
        // No correction: two mistakes, a short word, a known word, quotes.
        ("photasinthesis", ""),
        ("frug", ""),
        ("warden", "und@20"),
        (r#""photosinthesis""#, ""),
    ];
    library.check(&cases).await;
    for (question, written) in [("photosinthesis", "Photosynthesis"), ("pumpe", "Wasserpumpe")] {
        assert_eq!(ask(&library.people.anonymous, question).await["items"][0]["matched_words"], json!([written]));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_video_and_moment_of_the_plain_search_is_found() {
    let mut library = Library::of(&[
        ("en", "en", "The Wi-Fi is slow.|Don't blame the wifi.~Evaporation begins.~We sail on the black|Sea today."),
        ("de", "de", "Ein Haus in Köln.~Gruesse aus Muenchen."),
        ("ja", "ja", "東京タワーの夜景。~ภาษาไทยวันนี้"),
    ])
    .await;
    library.edit("ja", json!({"title": "Kölner Straße", "description": "An e-book", "tags": ["Evaporation"]})).await;
    library.indexed().await;
    let guest = &library.people.anonymous;
    let searches = "e|evap|the|the sl|wifi|Wi-Fi|wi fi|dont|black sea|on the black s|Häuser|Koeln|koln|München|\
                    strasse ebook|東京|京|タワー|ไทย";
    for words in searches.split('|') {
        let (plain, best) = (guest.json(&format!("/api/v1/search?q={words}")).await, ask(guest, words).await);
        assert!(!items(&plain).is_empty(), "{words}");
        for found in items(&plain) {
            let same = items(&best).iter().find(|other| other["video"] == found["video"]).expect(words);
            let [times, best_times] = [found, same].map(|one| one["match_times_ms"].as_array().unwrap());
            assert!(times.iter().all(|time| best_times.contains(time)), "{words}: {times:?}, {best_times:?}");
            assert!(found["matched_words"].is_null() && found["sentences"][0]["source"].is_null(), "{found}");
        }
    }
    for plain in ["q=slow evaporation", "q=slow evaporation&match=all", "q=evaparation"] {
        assert_eq!(guest.json(&format!("/api/v1/search?{plain}")).await["items"], json!([]), "{plain}");
    }
    library.check(&[("夜景はどこですか", "ja@0")]).await;
}
