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

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn words_are_found_with_other_digits_and_particles() {
    let mut library = Library::of(&[
        ("small", "en", "We drink H₂O.~It has 5 m² or 10² parts."),
        ("ordinary", "en", "CO2 warms the air."),
        ("ar", "ar", "نزور المتحف والمدرسة."),
        ("he", "he", "קראנו בספר."),
        ("titled", "en", "Hm."),
    ])
    .await;
    library.edit("titled", json!({"title": "C₆H₁₂O₆ والطاقة"})).await;
    library.indexed().await;
    let guest = &library.people.anonymous;
    for (word, name, written) in [
        ("H2O", "small", "H₂O"),
        ("m2", "small", "m²"),
        ("CO₂", "ordinary", "CO2"),
        ("c6h12o6", "titled", "C₆H₁₂O₆"),
        ("مدرسة", "ar", "والمدرسة"),
        ("بالمدرسة", "ar", "والمدرسة"),
        ("الطاقة", "titled", "والطاقة"),
        ("הספר", "he", "בספר"),
    ] {
        // The plain search finds nothing for a question with an unknown word.
        let best = ask(guest, &format!("{word} xqzzy")).await;
        assert_eq!(best["items"][0]["matched_words"], json!([written]), "{word}");
        for page in [best, guest.json(&format!("/api/v1/search?q={word}")).await] {
            assert_eq!(page["items"][0]["video"]["id"], library.ids[name], "{word}");
        }
    }
    library.check(&[("102", "")]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn signs_tell_titles_apart() {
    let titles = ["Pointers in C++", "Pointers in C", "Pointers in C#", "Why 1+1", "Why 1-1"];
    let mut library = Library::of(&[]).await;
    for title in titles {
        library.add(title, "public").await;
        library.edit(title, json!({"title": title})).await;
    }
    library.indexed().await;
    let cases = [
        ("pointers in c%2B%2B", "Pointers in C++ .."),
        ("pointers in c", "Pointers in C Pointers in C# Pointers in C++"),
        ("c%2B%2B", "Pointers in C++ .."),
        ("c", "Pointers in C Pointers in C# Pointers in C++"),
        ("what are C%2B%2B pointers?", "Pointers in C++ .."),
        ("why 1 %2B 1", "Why 1+1 Why 1-1"),
    ];
    library.check(&cases).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn word_with_the_typed_signs_counts_more_than_its_letter() {
    let mut library = Library::of(&[
        ("sharp", "en", "Play C.~Now we all play a long C♯ together."),
        ("natural", "en", "Play C.|Again C.|And C."),
    ])
    .await;
    library.edit("natural", json!({"title": "The scale of C"})).await;
    library.indexed().await;
    library.check(&[("C%23", "sharp@10 natural"), ("C", "natural sharp")]).await;
}
