//! Converts language codes. Containers use three letters (ISO 639-2), but manifests need the shortest tag (BCP 47).

use triton_api::Language;

/// Variants of languages that share one code in containers, and parts of the titles that distinguish them.
const VARIANTS: [(&str, &str, &[&str]); 4] = [
    ("zh", "zh-Hans", &["simplif", "简", "簡", "chs"]),
    ("zh", "zh-Hant", &["tradi", "繁", "cht"]),
    ("es", "es-419", &["latin"]),
    ("pt", "pt-BR", &["brazil", "brasil"]),
];

/// Returns the tag for a container's language code, or `None` if the code is invalid or means "undetermined".
pub fn bcp47(code: &str) -> Option<Language> {
    // Some programs write POSIX locales, such as `pt_BR`.
    code.trim().replace('_', "-").parse().ok().filter(Language::is_determined)
}

/// Returns the tag of the variant that a track's title names, or `language` if it names none.
pub fn titled_variant(language: Language, title: &str) -> Language {
    let title = title.to_lowercase();
    let is_named =
        |code: &str, parts: &[&str]| language.as_str() == code && parts.iter().any(|part| title.contains(part));
    let variant = VARIANTS.iter().find(|(code, _, parts)| is_named(code, parts));
    variant.and_then(|(_, tag, _)| tag.parse().ok()).unwrap_or(language)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn codes_become_the_shortest_tags() {
        let tag = |code: &str| bcp47(code).map(|language| language.to_string());
        assert_eq!(tag("eng").as_deref(), Some("en"));
        assert_eq!(tag("GER").as_deref(), Some("de"));
        assert_eq!(tag("pt_BR").as_deref(), Some("pt-BR"));
        assert_eq!(tag("haw").as_deref(), Some("haw"));
        for bad in ["und", "", "english language", "e\"n", "en--US"] {
            assert_eq!(tag(bad), None, "{bad}");
        }
    }

    #[test]
    fn title_distinguishes_variants_of_a_language() {
        for (code, title, expected) in [
            ("chi", "Simplified", "zh-Hans"),
            ("chi", "简体中文", "zh-Hans"),
            ("chi", "Chinese (Traditional)", "zh-Hant"),
            ("zho", "繁體", "zh-Hant"),
            ("chi", "Directors", "zh"),
            ("zh-TW", "Simplified", "zh-TW"),
            ("spa", "Español (Latinoamérica)", "es-419"),
            ("por", "Brazilian", "pt-BR"),
            ("eng", "Simplified", "en"),
        ] {
            assert_eq!(titled_variant(bcp47(code).unwrap(), title).as_str(), expected, "{code}, {title}");
        }
    }
}
