//! Unit tests of `import::formats::caption_files`.

use admin_cli::import::formats::caption_files::Ending;
use triton_api::Language;

#[test]
fn ending_names_the_language_and_the_kind() {
    for (text, language, is_second_choice) in [
        ("", None, false),
        (".transcript", None, false),
        (".de-DE", Some("de-DE"), false),
        (".pt_BR", Some("pt-BR"), false),
        (".hi", Some("hi"), false),
        (".eng.hi", Some("en"), true),
        (".en.forced", Some("en"), true),
        (".en-orig", Some("en"), true),
        (".German", Some("de"), false),
        (".Français.default", Some("fr"), false),
        (".English (SDH)", Some("en"), true),
        (".en-nP7_2PuUl7oX1", Some("en"), false),
        (".cc", None, true),
    ] {
        let ending = Ending::parse(text);
        let found = (ending.language.as_ref().map(Language::as_str), ending.is_second_choice);
        assert_eq!(found, (language, is_second_choice), "{text}");
    }
}
