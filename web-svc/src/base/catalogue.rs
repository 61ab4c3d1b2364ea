//! The texts that the server writes for people: mails, notices, and the page about its certificate.
//!
//! Each folder in `web-svc/languages` is a language. Its `texts.ftl` is in the format of <https://projectfluent.org>.

use std::sync::LazyLock;

use fluent_bundle::{FluentArgs, FluentResource, FluentValue, concurrent::FluentBundle};
use http::{HeaderMap, header::ACCEPT_LANGUAGE};

#[derive(rust_embed::RustEmbed)]
#[folder = "languages"]
struct Files;

static CATALOGUES: LazyLock<Vec<Catalogue>> = LazyLock::new(|| {
    let read = |path: &str| Catalogue::parse(path.strip_suffix("/texts.ftl")?, file(path)?);
    Files::iter().filter_map(|path| read(&path)).collect()
});

/// The name of a placeholder, and its value. A value is inserted as it is, even if it looks like a placeholder.
pub type Placeholder<'a> = (&'a str, FluentValue<'a>);

/// The texts of one language.
pub struct Catalogue {
    language: String,
    bundle: FluentBundle<FluentResource>,
}

impl Catalogue {
    pub fn english() -> &'static Self {
        Self::find("en").expect("the English texts are embedded")
    }

    /// Returns the English catalogue for a language that has none.
    pub fn of(language: &str) -> &'static Self {
        Self::find(language).unwrap_or_else(Self::english)
    }

    /// The first language of the request that has a catalogue. Browsers list them in the order of preference.
    pub fn for_request(headers: &HeaderMap) -> &'static Self {
        let accepted = headers.get(ACCEPT_LANGUAGE).and_then(|value| value.to_str().ok()).unwrap_or_default();
        let mut languages = accepted.split(',').filter_map(|tag| tag.trim().split(['-', ';']).next());
        languages.find_map(Self::find).unwrap_or_else(Self::english)
    }

    /// Leaves out entries with a syntax error. Returns `None` if `language` is no language tag.
    pub fn parse(language: &str, source: String) -> Option<Self> {
        let mut bundle = FluentBundle::new_concurrent(vec![language.parse().ok()?]);
        // Fluent would put invisible marks around each value, which some mail programs show in subjects.
        bundle.set_use_isolating(false);
        bundle.add_resource_overriding(FluentResource::try_new(source).unwrap_or_else(|(readable, _)| readable));
        Some(Self { language: language.to_owned(), bundle })
    }

    pub fn language(&self) -> &str {
        &self.language
    }

    /// Falls back to English if the text is missing or has an unknown placeholder.
    pub fn text(&self, key: &str, placeholders: &[Placeholder<'_>]) -> String {
        let values: FluentArgs<'_> = placeholders.iter().cloned().collect();
        self.format(key, &values).or_else(|| Self::english().format(key, &values)).unwrap_or_else(|| {
            tracing::error!(key, "cannot format the English text");
            key.to_owned()
        })
    }

    /// Another file in the language's folder, or else the English one. Returns it with the catalogue of its language.
    pub fn document(&self, name: &str) -> (&Self, String) {
        let read = |catalogue: &Self| file(&format!("{}/{name}", catalogue.language));
        match read(self) {
            Some(content) => (self, content),
            None => (Self::english(), read(Self::english()).unwrap_or_default()),
        }
    }

    fn find(language: &str) -> Option<&'static Self> {
        CATALOGUES.iter().find(|catalogue| catalogue.language.eq_ignore_ascii_case(language))
    }

    fn format(&self, key: &str, values: &FluentArgs<'_>) -> Option<String> {
        let pattern = self.bundle.get_message(key)?.value()?;
        let mut errors = Vec::new();
        let text = self.bundle.format_pattern(pattern, Some(values), &mut errors);
        errors.is_empty().then(|| text.into_owned())
    }
}

fn file(path: &str) -> Option<String> {
    String::from_utf8(Files::get(path)?.data.into_owned()).ok()
}
