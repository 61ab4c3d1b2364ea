//! Titles: checked user input, or derived from a file name.

use thiserror::Error;
use triton_api::rest::video::{DESCRIPTION_CHARS_MAX, TITLE_CHARS_MAX};

/// The title if the user gave none and the file name contains none.
const UNTITLED: &str = "Untitled";
/// The extensions that a title loses. After any other point, the name goes on, as in `Dr. Lee` or `Lesson 1.2`.
const EXTENSIONS: &str = "3g2 3ga 3gp 3gpp aac aif aifc aiff amr apng asf avi bin caf dat dif divx dv f4v flac flv gif \
                          insv lrv m2p m2t m2ts m2v m4a m4b m4v mka mkv mod mov mp2 mp3 mp4 mpe mpeg mpg mts mxf oga \
                          ogg ogm ogv opus png qt tod ts vob wav weba webm wma wmv";

/// The reasons why a title or a description is refused.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum TitleError {
    /// It has only white space.
    #[error("The title is empty. Give at least one visible character.")]
    Empty,
    /// It is too long.
    #[error("The {field} has {chars} characters; at most {max} are allowed.")]
    TooLong {
        /// `title` or `description`.
        field: &'static str,
        /// The number of characters.
        chars: usize,
        /// The maximum number of characters.
        max: usize,
    },
}

/// A valid title: one line, trimmed, without control characters, within the limits.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Title(String);

impl Title {
    /// Checks a title that a user entered.
    pub fn parse(text: &str) -> Result<Self, TitleError> {
        let clean = one_line(text);
        let chars = clean.chars().count();
        if clean.is_empty() {
            return Err(TitleError::Empty);
        }
        if chars > TITLE_CHARS_MAX {
            return Err(TitleError::TooLong { field: "title", chars, max: TITLE_CHARS_MAX });
        }
        Ok(Self(clean))
    }

    /// Checks a description, which may be empty or have several lines.
    pub fn check_description(text: &str) -> Result<(), TitleError> {
        let chars = text.chars().count();
        if chars > DESCRIPTION_CHARS_MAX {
            return Err(TitleError::TooLong { field: "description", chars, max: DESCRIPTION_CHARS_MAX });
        }
        Ok(())
    }

    /// The text.
    pub fn into_string(self) -> String {
        self.0
    }
}

/// Derives a title from a file name: without folders and extension, cut to the limit.
pub fn title_of_file(file_name: &str) -> Title {
    let name = file_name.rsplit(['/', '\\']).next().unwrap_or_default();
    let is_extension = |text: &str| EXTENSIONS.split(' ').any(|known| known.eq_ignore_ascii_case(text.trim_end()));
    let stem = match name.rsplit_once('.').filter(|(_, extension)| is_extension(extension)) {
        Some((stem, _)) if !stem.trim_matches('.').is_empty() => stem,
        Some((_, extension)) if name.starts_with('.') => extension,
        _ => name,
    };
    let stem = if stem.trim_matches('.').is_empty() { "" } else { stem };
    let clean: String = one_line(stem).chars().take(TITLE_CHARS_MAX).collect();
    let clean = clean.trim();
    Title(if clean.is_empty() { UNTITLED.to_owned() } else { clean.to_owned() })
}

pub(crate) fn one_line(text: &str) -> String {
    text.split(char::is_whitespace)
        .map(|word| word.chars().filter(|c| !c.is_control()).collect::<String>())
        .filter(|word| !word.is_empty())
        .collect::<Vec<_>>()
        .join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_names_become_titles() {
        for (file, title) in [
            ("clip.mp4", "clip"),
            ("../../x.mp4", "x"),
            ("C:\\videos\\My film.final.mkv", "My film.final"),
            ("...mp4", "mp4"),
            ("", "Untitled"),
            ("..", "Untitled"),
            ("\"<b>&'.mp4", "\"<b>&'"),
            ("a\u{0}b\nc.mp4", "ab c"),
            ("README", "README"),
            ("Besuch in St. Pölten", "Besuch in St. Pölten"),
            ("Lección 1.2", "Lección 1.2"),
            ("Fest am 3.10.2026.MOV", "Fest am 3.10.2026"),
            ("Einführung in Node.js", "Einführung in Node.js"),
            ("Und dann...", "Und dann..."),
        ] {
            assert_eq!(title_of_file(file).into_string(), title, "{file:?}");
        }
        assert_eq!(title_of_file(&format!("{}.mp4", "🎬".repeat(400))).into_string().chars().count(), 300);
    }

    #[test]
    fn titles_are_validated() {
        assert_eq!(Title::parse("  a\tb "), Ok(Title("a b".to_owned())));
        assert_eq!(Title::parse(" \n"), Err(TitleError::Empty));
        assert!(matches!(Title::parse(&"🎬".repeat(301)), Err(TitleError::TooLong { chars: 301, .. })));
        assert!(Title::parse(&"🎬".repeat(300)).is_ok());
    }
}
