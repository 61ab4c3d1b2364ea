//! Checks the names of people and groups.

use std::collections::{BTreeSet, HashMap};

use triton_api::{
    ProblemType,
    rest::account::{GROUP_CHARS_MAX, GROUPS_MAX, NAME_CHARS_MAX, folded_name},
};
use triton_http::ApiError;
use triton_records::RecordKey;
use triton_spreadsheet::{visible_form, with_visibility};

/// The audit log has these names for callers without an account.
const RESERVED: [&str; 2] = ["local", "cluster secret"];
/// The number of characters that are kept of a name from an identity provider. It leaves room for a number.
const PROVIDER_NAME_CHARS_MAX: usize = 50;

/// The record that reserves a name.
pub(crate) fn name_key(name: &str) -> RecordKey {
    key_of(&folded_name(name))
}

/// The record with which earlier versions reserved a name, if it is another one.
pub(crate) fn former_name_key(name: &str) -> Option<RecordKey> {
    let lower_case = name.trim().to_lowercase();
    (lower_case != folded_name(name)).then(|| key_of(&lower_case))
}

fn key_of(folded: &str) -> RecordKey {
    let digest = blake3::hash(folded.as_bytes()).to_hex();
    RecordKey::user_name(digest.get(..32).unwrap_or(&digest))
}

/// Returns true if no new person can have this user name.
pub(crate) fn is_reserved(name: &str) -> bool {
    RESERVED.contains(&folded_name(name).as_str())
}

/// Checks a name: one short line. `what` describes it in the error.
pub(crate) fn checked_name(text: &str, what: &str) -> Result<String, ApiError> {
    checked_line(text, what, NAME_CHARS_MAX)
}

/// Like [`checked_name`], for the names by which others recognise a person.
pub(crate) fn checked_visible_name(text: &str, what: &str) -> Result<String, ApiError> {
    let name = checked_name(text, what)?;
    check_visible(&name, what)?;
    Ok(name)
}

pub(crate) fn checked_group(text: &str) -> Result<String, ApiError> {
    checked_line(text, "name of a group", GROUP_CHARS_MAX)
}

/// A display name without the invisible characters that pasted text brings along.
pub(crate) fn cleaned_name(text: &str) -> Result<String, ApiError> {
    checked_name(&cleaned(checked_name(text, "name")?), "name")
}

/// Like [`cleaned_name`], for a group.
pub(crate) fn cleaned_group(text: &str) -> Result<String, ApiError> {
    checked_group(&cleaned(checked_group(text)?))
}

/// A joiner can become invisible when the character before it goes.
fn cleaned(mut name: String) -> String {
    while with_visibility(&name).any(|(_, is_visible)| !is_visible) {
        name = visible_form(&name);
    }
    name
}

/// Gives typed names the spelling of the `existing` groups, unless they are among those to be `kept`. A name that fits
/// several groups stays separate, because a guess would give access to the wrong people.
pub(crate) fn spelled_groups(
    typed: &[String],
    kept: &[String],
    existing: &BTreeSet<String>,
) -> Result<Vec<String>, ApiError> {
    let mut spellings: HashMap<String, Vec<String>> = HashMap::new();
    for group in existing {
        spellings.entry(group_look(group)).or_default().push(group.clone());
    }
    let (mut groups, mut seen) = (Vec::new(), BTreeSet::new());
    for text in typed {
        let mut name = checked_group(text)?;
        if !kept.contains(&name) && !existing.contains(&name) {
            name = cleaned_group(&name)?;
            let known = spellings.entry(group_look(&name)).or_insert_with(|| vec![name.clone()]);
            if let [only] = known.as_slice() {
                name.clone_from(only);
            }
        }
        if seen.insert(name.clone()) {
            groups.push(name);
        }
    }
    Ok(groups)
}

fn checked_line(text: &str, what: &str, chars_max: usize) -> Result<String, ApiError> {
    let name = text.trim();
    if !name.is_empty() && name.chars().count() <= chars_max && !name.chars().any(char::is_control) {
        return Ok(name.to_owned());
    }
    let detail = format!("The {what} must have 1 to {chars_max} characters, all on one line.");
    Err(ApiError::new(ProblemType::Unprocessable, detail))
}

/// Refuses characters with which a name looks like another one.
fn check_visible(name: &str, what: &str) -> Result<(), ApiError> {
    let Some((invisible, _)) = with_visibility(name).find(|(_, is_visible)| !is_visible) else { return Ok(()) };
    let code = u32::from(invisible);
    let detail = format!("The {what} contains an invisible character (U+{code:04X}). Type it instead of pasting it.");
    Err(ApiError::new(ProblemType::Unprocessable, detail))
}

/// The form in which the names of groups are compared.
pub(crate) fn group_look(name: &str) -> String {
    folded_name(&visible_form(name))
}

pub(crate) fn checked_groups(groups: &[String]) -> Result<Vec<String>, ApiError> {
    let groups = groups.iter().map(|group| checked_group(group)).collect::<Result<BTreeSet<_>, _>>()?;
    if groups.len() > GROUPS_MAX {
        let detail = format!("A person can be in at most {GROUPS_MAX} groups.");
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    Ok(groups.into_iter().collect())
}

/// A name from an identity provider in an allowed form, because the person cannot correct it while they sign in.
pub(crate) fn usable_name(name: &str) -> Option<String> {
    let short: String = visible_form(name).chars().take(PROVIDER_NAME_CHARS_MAX).collect();
    checked_visible_name(&short, "name").ok()
}

/// The groups of an identity provider that can be groups here. Others are left out, so that the person can sign in.
pub(crate) fn usable_groups(person: &str, groups: &BTreeSet<String>) -> Vec<String> {
    let usable: BTreeSet<String> = groups.iter().filter_map(|group| checked_group(group).ok()).collect();
    let usable: Vec<String> = usable.into_iter().take(GROUPS_MAX).collect();
    if usable.len() < groups.len() {
        tracing::warn!(
            person,
            left_out = groups.len() - usable.len(),
            "some groups of the identity provider are left out. A person can be in {GROUPS_MAX} groups, whose names \
             have at most {GROUP_CHARS_MAX} characters. Let the provider send only those that matter for videos"
        );
    }
    usable
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_differ_in_more_than_case() {
        assert_eq!(name_key("Anna Berg "), name_key("anna berg"));
        assert_ne!(name_key("anna"), name_key("ana"));
    }

    #[test]
    fn invisible_characters_do_not_matter() {
        assert_eq!(name_key("İpek"), name_key("ipek"));
        assert_eq!(name_key("Ju\u{308}rgen"), name_key("jürgen"));
        assert_eq!(former_name_key("Jürgen"), None);
        assert!(former_name_key("İpek").is_some_and(|key| key != name_key("ipek")));
    }

    #[test]
    fn invisible_characters_are_refused_unless_a_script_needs_them() {
        for bad in ["ad\u{200b}min", "admin\u{200d}", "\u{feff}admin", "ad\u{ad}min", "\u{202e}nimda", "\u{3164}"] {
            assert!(checked_visible_name(bad, "name").is_err(), "{bad:?}");
        }
        for good in ["Ju\u{308}rgen", "علی\u{200c}رضا", "山田\u{3000}太郎", "葛\u{e0100}城", "Mia ❤\u{fe0f}"]
        {
            assert_eq!(checked_visible_name(good, "name").unwrap(), good);
        }
        assert_eq!(usable_name("\u{200e}Anna\u{a0}Berg\n").unwrap(), "Anna Berg");
        assert_eq!(usable_name("\u{200b}"), None);
    }

    #[test]
    fn typed_groups_get_the_only_existing_spelling() {
        let existing: BTreeSet<String> = ["Class 7b", "Choir", "choir", "a\u{a0}b"].map(str::to_owned).into();
        for (typed, expected) in [
            ("class\u{a0}7B,Class 7b", "Class 7b"),
            ("CLASS 7B", "CLASS 7B"),
            ("choir,Cho\u{ad}ir,CHOIR", "choir,Choir,CHOIR"),
            ("a b", "a\u{a0}b"),
            ("band\u{200e}\u{200d},Band", "band"),
        ] {
            let typed: Vec<String> = typed.split(',').map(str::to_owned).collect();
            assert_eq!(spelled_groups(&typed, &["CLASS 7B".to_owned()], &existing).unwrap().join(","), expected);
        }
        assert!(cleaned_group("\u{200b}").is_err());
    }

    #[test]
    fn names_and_groups_are_short_lines() {
        assert_eq!(checked_name("  Anna Berg ", "name").unwrap(), "Anna Berg");
        for bad in ["", "  ", "a\nb", &"x".repeat(NAME_CHARS_MAX + 1)] {
            assert!(checked_name(bad, "name").is_err(), "{bad:?}");
        }
        let groups = ["class 7b", "board", " board"].map(str::to_owned);
        assert_eq!(checked_groups(&groups).unwrap(), ["board", "class 7b"]);
    }
}
