//! Tests of retries and of language detection, with a scripted model.

use std::collections::VecDeque;

use proptest::prelude::*;
use triton_speech_core::audio::{Audio, FRAME_MS, SECOND};

use super::*;
use crate::{
    test_audio::{seeded, tone},
    text::tests::hearing,
};

/// Gives these answers in turn, and fails the test if it is asked for more.
struct Script(VecDeque<Hearing>);

impl Listener for Script {
    fn listen(&mut self, _: Vec<f32>, _: Language) -> Result<Hearing> {
        Ok(self.0.pop_front().expect("the model is asked too often"))
    }
}

fn sound(seconds: usize) -> Audio {
    Audio::new(tone(seconds * SECOND, 0.1))
}

fn timed(tokens: &str, ends: &[usize]) -> Hearing {
    let mut hearing = hearing(tokens);
    hearing.tokens.iter_mut().zip(ends).for_each(|(token, &end)| token.end = end);
    hearing
}

fn music() -> Hearing {
    Hearing { no_speech: 0.3, language_probability: 0.6, likeliest: (Language::ENGLISH, 0.6), ..hearing(" [|Music|]") }
}

fn transcript(audio: &Audio, answers: impl Into<VecDeque<Hearing>>) -> Vec<String> {
    let mut script = Script(answers.into());
    let words = transcribe(&mut script, audio, Language::ENGLISH).unwrap();
    assert!(script.0.is_empty(), "the model is not asked often enough");
    words.iter().map(|word| format!("{} {}..{}", word.text.trim(), word.start_ms, word.end_ms)).collect()
}

#[test]
fn skipped_speech_is_decoded_again_and_no_word_is_doubled() {
    let answers = [timed(" One| four", &[25, 150]), timed(" one,| two| three| Four", &[5, 40, 75, 90])];
    let expected = ["One 0..500", "two 600..1300", "three 1300..2000", "four 2300..3000"];
    assert_eq!(transcript(&sound(3), answers), expected);
}

#[test]
fn speech_that_music_has_hidden_is_found_in_a_shorter_part() {
    let words = transcript(&sound(13), [music(), music(), timed(" Hello| there", &[35, 70])]);
    assert_eq!(words, ["Hello 10980..11680", "there 11680..12380"]);
}

#[test]
fn voice_without_words_is_heard_again_in_halves() {
    let mumbling = || hearing(" (|mumbling|)");
    assert_eq!(transcript(&sound(10), [mumbling(), mumbling(), hearing(" Hello| there")]).len(), 2);
    assert!(transcript(&sound(2), [mumbling()]).is_empty());
}

#[test]
fn doubtful_sentence_counts_if_each_half_of_the_audio_has_its_half() {
    let count = |answers: &[&str]| {
        let doubtful = |tokens: &&str| Hearing { tokens: hearing(tokens).tokens, ..music() };
        transcript(&sound(10), answers.iter().map(doubtful).collect::<Vec<_>>()).len()
    };
    let sentence = " See| you| in| the| next| video";
    assert_eq!(count(&[sentence, " See| you| in|.", " A| next| video"]), 6);
    assert_eq!(count(&[sentence; 3]), 0);
    assert_eq!(count(&[sentence, " See| you| in", " [|Music|]"]), 0);
    assert_eq!(count(&[" Thanks| for| watching"]), 0);
}

#[test]
fn one_believable_half_confirms_a_doubtful_sentence() {
    let doubtful = Hearing { tokens: hearing(" Most| rivers| begin| as| melting| snow").tokens, ..music() };
    assert_eq!(transcript(&sound(10), [doubtful, music(), hearing(" as| melting| snow")]).len(), 6);
}

#[test]
fn invented_phrase_does_not_confirm_itself() {
    let phrase = hearing(" I| will| see| you| all| next| time");
    let doubtful = Hearing { tokens: phrase.tokens.clone(), ..music() };
    assert!(transcript(&sound(10), [doubtful, music(), phrase]).is_empty());
}

#[test]
fn each_repetition_of_a_dictation_is_heard() {
    let audio = Audio::new([tone(SECOND * 4 / 5, 0.1), tone(2 * SECOND, 0.0)].concat().repeat(2));
    let once = || timed(" Write| this", &[25, 40]);
    assert_eq!(transcript(&audio, [once(), once(), once()]).len(), 4);
}

#[test]
fn retries_end_and_silence_costs_nothing() {
    assert_eq!(transcript(&sound(10), [hearing(" a"), hearing(" b"), hearing(" c")]).len(), 3);
    assert!(transcript(&sound(10), [music()]).is_empty());
    assert!(transcript(&Audio::new(tone(60 * SECOND, 0.0)), []).is_empty());
}

#[test]
fn the_language_comes_from_the_speech_after_the_music() {
    let [german, dutch] = ["de", "nl"].map(|code| Language::parse(code).unwrap());
    let doubtful = Hearing { likeliest: (dutch, 0.5), language_probability: 0.5, ..hearing(" Hallo") };
    let clear = Hearing { likeliest: (german, 0.99), ..hearing(" Hallo") };
    let mut script = Script([music(), doubtful.clone(), doubtful, clear, music()].into());
    assert_eq!(detect(&mut script, &sound(60), 20 * SECOND).unwrap(), Some(german));
    assert_eq!(detect(&mut Script([music(), music()].into()), &sound(60), 20 * SECOND).unwrap(), None);
}

#[test]
fn voice_without_words_has_a_language() {
    let mumbling = Hearing { no_speech: 0.55, ..hearing(" (|mumbling|)") };
    assert_eq!(detect(&mut Script([mumbling].into()), &sound(10), 10 * SECOND).unwrap(), Some(Language::ENGLISH));
}

#[test]
fn the_main_language_wins_over_a_greeting_and_over_a_quotation() {
    for (heard, main) in [("en de de", "de"), ("en de en", "en"), ("en en", "en")] {
        let clear = |code| Hearing { likeliest: (Language::parse(code).unwrap(), 0.99), ..hearing(" Hallo") };
        let mut script = Script(heard.split(' ').map(clear).collect());
        assert_eq!(detect(&mut script, &sound(70), 29 * SECOND).unwrap().unwrap().code(), main, "{heard}");
    }
}

#[test]
fn languages_are_known_by_their_codes_only() {
    assert_eq!(Language::parse("zh").unwrap(), Language::CHINESE);
    for code in ["", "auto", "german", "d\0e"] {
        assert!(matches!(Language::parse(code), Err(Error::UnknownLanguage(_))), "{code}");
    }
}

proptest! {
    #![proptest_config(seeded(40))]

    #[test]
    fn words_are_in_order_and_within_the_audio_whatever_the_model_says(
        stretches in prop::collection::vec((1..200_usize, prop_oneof![Just(0.0), Just(0.1_f32)]), 1..8),
        answers in prop::collection::vec(prop::collection::vec(0..800_usize, 0..12), 200),
    ) {
        let audio = Audio::new(stretches.iter().flat_map(|&(frames, amplitude)| tone(frames, amplitude)).collect());
        let tokens = |ends: &[usize]| ends.iter().map(|end| format!(" {end}")).collect::<Vec<_>>().join("|");
        let answer = |ends: &Vec<usize>| timed(&tokens(ends), ends);
        let words = transcribe(&mut Script(answers.iter().map(answer).collect()), &audio, Language::ENGLISH).unwrap();
        prop_assert!(words.is_sorted_by_key(|word| word.start_ms), "{words:?}");
        let length_ms = audio.original_len() * FRAME_MS;
        prop_assert!(words.iter().all(|word| word.start_ms < word.end_ms && word.end_ms <= length_ms), "{words:?}");
    }
}
