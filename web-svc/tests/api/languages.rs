//! The catalogues in `web-svc/languages` agree with the English one, which fills their gaps.

use std::{
    collections::{BTreeMap, BTreeSet},
    env, fs,
    path::Path,
};

use fluent_syntax::ast::{Entry, Expression, InlineExpression, Pattern, PatternElement, VariantKey};
use http::{HeaderMap, HeaderValue, header::ACCEPT_LANGUAGE};
use serde_json::json;
use triton_accounts::mail::{Letter, RequestLanguage};
use web_svc::base::catalogue::Catalogue;

const PLURAL_FORMS: [&str; 6] = ["zero", "one", "two", "few", "many", "other"];
const TRUST_PAGE: &str = "trust.html";

#[test]
fn no_language_has_a_key_that_english_lacks() {
    let english = shapes("en");
    for language in languages() {
        let unknown: Vec<_> = shapes(&language).into_keys().filter(|key| !english.contains_key(key)).collect();
        assert!(unknown.is_empty(), "remove these from {language}: {unknown:?}");
    }
}

#[test]
fn placeholders_and_plurals_are_those_of_english() {
    let english = shapes("en");
    for language in languages() {
        for (key, shape) in shapes(&language) {
            assert_eq!(english.get(&key).unwrap_or(&shape), &shape, "{key} in {language}");
        }
    }
}

#[test]
fn german_is_complete() {
    assert_eq!(missing("de"), [""; 0]);
}

#[test]
fn every_language_is_complete_in_a_release() {
    let is_release = env::var_os("TRITON_ALL_TRANSLATED").is_some();
    for language in languages() {
        let missing = missing(&language);
        if !missing.is_empty() {
            assert!(!is_release, "{language} lacks {missing:?}");
            println!("{language} lacks {missing:?}");
        }
    }
}

#[test]
fn code_uses_exactly_the_english_keys() {
    let paths = [
        "messages/mail/letters.rs",
        "messages/notices/texts.rs",
        "operation/closing/closed_site.rs",
        "operation/https/routes/trust_page.rs",
    ];
    let code = paths.map(|path| read(&format!("src/{path}")).unwrap()).concat();
    let is_key = |text: &&str| ["closed-", "mail-", "notice-", "trust-"].iter().any(|start| text.starts_with(start));
    let mut used: BTreeSet<_> = code.split('"').filter(is_key).map(str::to_owned).collect();
    used.insert(TRUST_PAGE.to_owned());
    assert_eq!(used, shapes("en").into_keys().collect());
}

#[test]
fn every_folder_is_a_language_of_the_server() {
    for language in languages() {
        assert_eq!(Catalogue::of(&language).language(), language);
    }
}

#[test]
fn missing_and_broken_texts_are_english() {
    let source = "mail-test = Funziona.\nmail-greeting = Ciao { $nome },\nmail-unsubscribe = Basta {\n";
    let italian = Catalogue::parse("it", source.to_owned()).unwrap();
    assert_eq!(italian.text("mail-test", &[]), "Funziona.");
    assert_eq!(italian.text("mail-reminder-button", &[]), "Watch now");
    assert_eq!(italian.text("mail-greeting", &[("name", "Ida".into())]), "Hello Ida,");
    assert_eq!(italian.text("mail-unsubscribe", &[]), "Unsubscribe from these mails");
    assert_eq!(italian.document(TRUST_PAGE).0.language(), "en");
}

#[test]
fn plurals_follow_the_language() {
    let source = "days = { $days ->\n [one] dzień\n [few] dni\n *[other] inne\n}\n";
    let polish = Catalogue::parse("pl", source.to_owned()).unwrap();
    assert_eq!([1, 22, 25].map(|days| polish.text("days", &[("days", days.into())])), ["dzień", "dni", "inne"]);
}

#[test]
fn names_and_titles_stay_text() {
    let placeholders = [("by", "{ $collection }".into()), ("collection", "{by} {name} 007".into())];
    let text = Catalogue::english().text("notice-reminder", &placeholders);
    assert_eq!(text, "{ $collection } reminds you to watch “{by} {name} 007”");
}

#[test]
fn request_gets_its_first_language_that_has_a_catalogue() {
    for (accepted, expected) in [("es-MX,es;q=0.9", "es"), ("sv, FR;q=0.8, de;q=0.5", "fr"), ("dev", "en"), ("*", "en")]
    {
        assert_eq!(Catalogue::for_request(&accepting(accepted)).language(), expected, "{accepted}");
    }
}

#[test]
fn reset_letter_of_version_0_3_keeps_its_language() {
    let stored = json!({"kind": "password-reset", "person": null, "is_german": true});
    let Letter::PasswordReset { language, .. } = serde_json::from_value(stored).unwrap() else { panic!("no reset") };
    assert_eq!(language.code(), "de");
}

#[test]
fn reset_letter_has_the_field_that_version_0_3_needs() {
    let letter = Letter::PasswordReset { person: None, language: RequestLanguage::of(&accepting("de-AT,en")) };
    assert_eq!(json!(letter), json!({"kind": "password-reset", "person": null, "language": "de", "is_german": true}));
}

fn accepting(languages: &'static str) -> HeaderMap {
    HeaderMap::from_iter([(ACCEPT_LANGUAGE, HeaderValue::from_static(languages))])
}

fn languages() -> Vec<String> {
    let folders = fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("languages")).unwrap();
    folders.map(|folder| folder.unwrap().file_name().into_string().unwrap()).collect()
}

fn read(path: &str) -> Option<String> {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).ok()
}

fn missing(language: &str) -> Vec<String> {
    let translated = shapes(language);
    shapes("en").into_keys().filter(|key| !translated.contains_key(key)).collect()
}

/// The parts of a text that no translation may change: its placeholders, and the numbers that choose a sentence.
type Shape = BTreeSet<String>;

/// The shape of each text of a language. The trust page counts as one text.
fn shapes(language: &str) -> BTreeMap<String, Shape> {
    let source = read(&format!("languages/{language}/texts.ftl")).unwrap();
    let parsed = fluent_syntax::parser::parse(source.as_str());
    let mut shapes = BTreeMap::new();
    for entry in parsed.unwrap_or_else(|(_, errors)| panic!("{language}: {errors:?}")).body {
        let Entry::Message(message) = entry else { continue };
        let earlier = shapes.insert(message.id.name.to_owned(), shape_of(&message.value.unwrap()));
        assert!(earlier.is_none(), "{language} has {} twice", message.id.name);
    }
    if let Some(page) = read(&format!("languages/{language}/{TRUST_PAGE}")) {
        let placeholders = page.split('{').filter_map(|rest| Some(rest.split_once('}')?.0.to_owned()));
        shapes.insert(TRUST_PAGE.to_owned(), placeholders.collect());
    }
    shapes
}

fn shape_of(pattern: &Pattern<&str>) -> Shape {
    let mut shape = Shape::new();
    for element in &pattern.elements {
        match element {
            PatternElement::TextElement { .. } => {}
            PatternElement::Placeable { expression: Expression::Inline(value) } => {
                shape.insert(variable(value).to_owned());
            }
            PatternElement::Placeable { expression: Expression::Select { selector, variants } } => {
                shape.insert(format!("plural of {}", variable(selector)));
                for variant in variants {
                    match variant.key {
                        // Each language has its own forms.
                        VariantKey::Identifier { name } => assert!(PLURAL_FORMS.contains(&name), "{name} is no form"),
                        VariantKey::NumberLiteral { value } => {
                            shape.insert(format!("sentence for {value}"));
                        }
                    }
                    shape.extend(shape_of(&variant.value));
                }
            }
        }
    }
    shape
}

fn variable<'a>(expression: &InlineExpression<&'a str>) -> &'a str {
    let InlineExpression::VariableReference { id } = expression else { panic!("{expression:?} is no placeholder") };
    id.name
}
