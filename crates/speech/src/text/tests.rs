//! Tests of the way from tokens to words.

use proptest::prelude::*;

use super::*;
use crate::test_audio::seeded;

/// Clear speech. The tokens are separated by `|`, and each takes ten frames.
pub(crate) fn hearing(tokens: &str) -> Hearing {
    of_bytes(tokens.split_terminator('|').map(Vec::from))
}

fn of_bytes(tokens: impl IntoIterator<Item = Vec<u8>>) -> Hearing {
    let tokens = tokens.into_iter().zip(1..).map(|(bytes, n)| Token { bytes, end: 10 * n, log_probability: -0.2 });
    Hearing {
        tokens: tokens.collect(),
        frames: 10 * SECOND,
        is_cut_off: false,
        no_speech: 0.01,
        language_probability: 0.99,
        likeliest: (Language::ENGLISH, 0.99),
        is_multilingual: true,
    }
}

fn text(hearing: &Hearing) -> String {
    hearing.words().into_iter().map(|word| word.text).collect::<Vec<_>>().join("|")
}

#[test]
fn tokens_become_words_with_their_punctuation() {
    for (tokens, words) in [
        (" Hal|lo|,| Welt|!", " Hallo,| Welt!"),
        (" «| Oui| »| ?| -| Non|.", " « Oui » ?| - Non."),
        ("今|日|は|天気|が|。|「|はい|」", "今日|は天気|が。|「はい」"),
        ("สว|ั|ส|ด|ี", "สวั|สดี"),
        (" ...", ""),
    ] {
        assert_eq!(text(&hearing(tokens)), words);
    }
}

#[test]
fn a_character_may_span_tokens_and_broken_bytes_are_dropped() {
    let tokens: [&[u8]; 5] = [b" gr\xc3", b"\xbcn", b" \xe2\x82", b" ja\n", b"\xff"];
    assert_eq!(text(&of_bytes(tokens.map(Vec::from))), " grün| ja");
}

#[test]
fn neither_punctuation_nor_a_pause_stretches_a_word() {
    let mut hearing = hearing(" Hel|lo|.| Next");
    hearing.tokens[2].end = 100;
    hearing.tokens[3].end = 300;
    assert_eq!(hearing.words().into_iter().map(|word| word.frames).collect::<Vec<_>>(), [0..20, 265..300]);
}

#[test]
fn descriptions_of_sounds_are_not_words() {
    for tokens in [" [|BLANK|_|AUDIO|]", " (|upbeat| music|)", " *| Musik| *", "（|音楽|）", " ♪|♪", " [|Mus"] {
        assert_eq!(text(&hearing(tokens)), "", "{tokens}");
    }
    assert_eq!(text(&hearing(" >>| Oh| [|laughs|]| f|**|k| it")), " Oh| f**k| it");
}

#[test]
fn a_loop_is_removed_but_a_short_repetition_stays() {
    let looping = format!(" So|{} and| on", " and| on| we| go|".repeat(9));
    assert_eq!(text(&hearing(&looping)), " So| and| on| we| go");
    assert_eq!(text(&hearing(" No|,| no|,| no|,| never")), " No,| no,| no,| never");
}

#[test]
fn the_word_at_the_limit_of_tokens_is_left_to_the_retry() {
    assert_eq!(text(&Hearing { is_cut_off: true, ..hearing(" A| whole| sent") }), " A| whole");
}

#[test]
fn a_short_text_needs_evidence_of_speech() {
    let judged = |tokens: &str, seconds: usize, no_speech, language_probability| {
        let (frames, likeliest) = (seconds * SECOND, (Language::ENGLISH, 0.6));
        !Hearing { frames, no_speech, language_probability, likeliest, ..hearing(tokens) }.words().is_empty()
    };
    let thanks = " Thanks| for| watching|!";
    assert!(!judged(thanks, 20, 0.25, 0.7), "music");
    assert!(!judged(thanks, 20, 0.05, 0.01), "music that a small model takes for speech");
    assert!(!judged(thanks, 1, 0.8, 0.4), "noise");
    assert!(!judged(&" red| pepper|".repeat(20), 20, 0.07, 0.7), "a loop in music");
    assert!(judged(thanks, 20, 0.2, 0.9), "speech after music");
    assert!(judged(thanks, 1, 0.2, 0.7), "a brief clip");
    assert!(judged(thanks, 5, 0.02, 0.4), "a language with close relatives");
    let long: Vec<String> = (0..LONG_TEXT_TOKENS).map(|number| format!(" {number}")).collect();
    assert!(judged(&long.join("|"), 20, 0.6, 0.3), "speech over music");
}

#[test]
fn a_clear_language_proves_a_sentence_in_a_noisy_room() {
    let noisy = |tokens| Hearing { no_speech: 0.45, ..hearing(tokens) };
    let sentence = || noisy(" Most| rivers| begin| as| rain| or| melting| snow|.");
    assert_eq!(sentence().words().len(), 8);
    for doubtful in [
        noisy(" Thanks| for| watching|!"),
        Hearing { no_speech: 0.8, ..sentence() },
        Hearing { language_probability: 0.75, likeliest: (Language::ENGLISH, 0.75), ..sentence() },
        Hearing { language_probability: 0.01, ..sentence() },
        Hearing { is_multilingual: false, ..sentence() },
    ] {
        assert_eq!(text(&doubtful), "", "{doubtful:?}");
    }
}

fn any_token() -> impl Strategy<Value = (Vec<u8>, usize)> {
    let text = "[ ]?[a-c .,«*()\\[\\]♪日本\n]{0,3}".prop_map(String::into_bytes);
    (prop_oneof![4 => text, 1 => prop::collection::vec(any::<u8>(), 0..3)], 0..1500_usize)
}

proptest! {
    #![proptest_config(seeded(500))]

    #[test]
    fn any_tokens_give_clean_words_in_order(tokens in prop::collection::vec(any_token(), 0..40)) {
        let tokens = tokens.into_iter().map(|(bytes, end)| Token { bytes, end, log_probability: 0.0 }).collect();
        let mut previous_end = 0;
        for Word { text, frames } in (Hearing { tokens, ..hearing("") }).words() {
            prop_assert!(text.contains(char::is_alphanumeric) && !text.contains(char::is_control), "{text:?}");
            prop_assert!(!text.contains("  ") && !text.ends_with(' ') && !text.contains(['[', '(', '♪']), "{text:?}");
            prop_assert!(previous_end <= frames.start && frames.start <= frames.end);
            previous_end = frames.end;
        }
    }
}
