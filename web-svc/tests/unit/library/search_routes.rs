//! Unit tests of `library::search::routes`.

use triton_api::rest::viewing::Sentence;
use triton_metadata::store::caption_index::FoundPlace;
use web_svc::{
    base::http::cursors::cursor,
    library::search::routes::{best, place},
};

#[test]
fn sentences_with_the_typed_text_are_preferred() {
    let sentence = |start_ms: u64, text: &str| Sentence {
        start_ms,
        end_ms: start_ms + 1,
        text: text.to_owned(),
        language: "en".parse().unwrap(),
        source: None,
        picture: None,
    };
    let all = vec![
        sentence(1, "The sea is warm."),
        sentence(2, "Warm is the sea."),
        sentence(3, "A sea that is warm."),
        sentence(4, "Oh, the SEA is cold."),
    ];
    let starts = |count| best(all.clone(), " sea is", count).iter().map(|one| one.start_ms).collect::<Vec<_>>();
    assert_eq!(starts(2), [1, 4]);
    assert_eq!(starts(3), [1, 2, 4]);
    assert_eq!(starts(0), [0; 0]);
}

#[test]
fn cursor_contains_the_place() {
    let place_of = |text: [&str; 4]| place(&cursor(&text.map(str::to_owned)));
    let expected = FoundPlace { rank: 3, matches: 7, created_ms: -3, id: "x".to_owned() };
    assert_eq!(place_of(["3", "7", "-3", "x"]), Some(expected));
    assert_eq!(place_of(["1", "many", "0", "x"]), None);
    assert_eq!(place(&cursor(&["1".to_owned()])), None);
}
