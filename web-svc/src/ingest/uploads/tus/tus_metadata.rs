//! `Upload-Metadata`: the sender's description of the file.

use base64::{Engine as _, engine::general_purpose::STANDARD};
use triton_api::rest::upload::METADATA_BYTES_MAX;

use super::TusError;
use crate::ingest::uploads::details::{self, Details};

/// The maximum number of bytes of the header that are returned to clients. They are written again with each part, so
/// they must be short. A longer description is kept in the video's record.
const RETURNED_BYTES_MAX: usize = 4 * 1024;

/// The metadata of a file whose bytes have not arrived yet.
#[derive(Debug, Default)]
pub(super) struct Metadata {
    pub(super) file_name: String,
    pub(super) details: Details,
    /// The name of the person who hands the video in.
    pub(super) sender: String,
    /// The pairs that are returned to clients, as they were sent.
    pub(super) returned_pairs: String,
}

/// Parses the header: pairs of a name and a base64 value, separated by commas. Unknown names are ignored, and so is
/// the case of names. Otherwise, `Visibility` would publish a private video.
pub(super) fn parse(text: &str) -> Result<Metadata, TusError> {
    if text.len() > METADATA_BYTES_MAX {
        return Err(TusError::Header(format!("Upload-Metadata is longer than {METADATA_BYTES_MAX} bytes.")));
    }
    let (mut metadata, mut names) = (Metadata::default(), Vec::new());
    for pair in text.split(',').map(str::trim).filter(|pair| !pair.is_empty()) {
        let (name, value) = pair.split_once(' ').unwrap_or((pair, ""));
        if names.contains(&name) {
            return Err(TusError::Header(format!("Upload-Metadata contains `{}` twice.", short(name))));
        }
        // If a name is there in two spellings, the one in lower case counts.
        let lower_case = name.to_ascii_lowercase();
        if !names.contains(&lower_case.as_str())
            && let Err(error) = metadata.add_pair(&lower_case, value.trim())
        {
            if must_be_readable(name) {
                return Err(error);
            }
            metadata.details.has_unreadable_target |= matches!(lower_case.as_str(), "collection" | "replaces");
        }
        names.push(name);
        if metadata.returned_pairs.len() + 1 + pair.len() <= RETURNED_BYTES_MAX {
            let comma = if metadata.returned_pairs.is_empty() { "" } else { "," };
            metadata.returned_pairs.push_str(comma);
            metadata.returned_pairs.push_str(pair);
        }
    }
    Ok(metadata)
}

/// Returns true if a bad value refuses the upload. Clients may use all other names for their own purposes, because the
/// first releases ignored them. But ignoring a restriction could publish a video.
fn must_be_readable(name: &str) -> bool {
    matches!(name, "filename" | "name" | "title" | "description")
        || matches!(name.to_ascii_lowercase().as_str(), "visibility" | "available_from" | "available_until")
}

impl Metadata {
    fn add_pair(&mut self, name: &str, encoded: &str) -> Result<(), TusError> {
        let value = || {
            let bytes = STANDARD.decode(encoded).ok();
            let unreadable =
                || TusError::Header(format!("Upload-Metadata: `{}` is not UTF-8 text in base64.", short(name)));
            bytes.and_then(|bytes| String::from_utf8(bytes).ok()).ok_or_else(unreadable)
        };
        match name {
            "filename" => self.file_name = value()?,
            // Some clients send `name` instead of `filename`. If both are present, `filename` wins.
            "name" if self.file_name.is_empty() => self.file_name = value()?,
            "from" => self.sender = value().unwrap_or_default(),
            "released" => self.details.is_draft = is_no(encoded) || is_no(&value()?),
            "replaces" => {
                let invalid = |_| TusError::Header("Upload-Metadata: `replaces` must be the id of a video.".to_owned());
                self.details.replaces = Some(value()?.trim().parse().map_err(invalid)?);
            }
            name if details::NAMES.contains(&name) => self.details.set(name, &value()?)?,
            _ => {}
        }
        Ok(())
    }
}

fn is_no(text: &str) -> bool {
    matches!(text.trim().to_ascii_lowercase().as_str(), "false" | "no" | "0")
}

fn short(name: &str) -> String {
    name.chars().take(40).collect()
}

#[cfg(test)]
mod tests {
    use triton_api::rest::video::Visibility;
    use triton_records::Title;

    use super::*;

    #[test]
    fn known_pairs_are_parsed_and_others_ignored() {
        let metadata = parse(
            "filename Y2xpcC5tcDQ=,title VGl0bGU=, visibility dW5saXN0ZWQ=,is_confidential,relativePath bnVsbA==",
        );
        let metadata = metadata.unwrap();
        assert_eq!(metadata.file_name, "clip.mp4");
        assert_eq!(metadata.details.title, Some(Title::parse("Title").unwrap()));
        assert_eq!(metadata.details.visibility, Some(Visibility::Unlisted));
        assert_eq!(parse("").unwrap().file_name, "");
        assert_eq!(parse("title,filename Y2xpcC5tcDQ=").unwrap().details.title, None);
    }

    #[test]
    fn case_of_names_is_ignored() {
        let visibility = |text| parse(text).unwrap().details.visibility;
        assert_eq!(visibility("Visibility cHJpdmF0ZQ=="), Some(Visibility::Private));
        assert_eq!(visibility("visibility cHJpdmF0ZQ==,VISIBILITY cHVibGlj"), Some(Visibility::Private));
        assert_eq!(visibility("VISIBILITY cHVibGlj,visibility cHJpdmF0ZQ=="), Some(Visibility::Private));
        assert_eq!(parse("fileName Y2xpcC5tcDQ=").unwrap().file_name, "clip.mp4");
    }

    #[test]
    fn unreadable_values_are_ignored_unless_they_restrict_the_audience() {
        let long = "x".repeat(301);
        // `None` is a refusal. True makes the video private.
        for (name, value, expected) in [
            ("collection", "Biology", Some(true)),
            ("Collection", "Biology", Some(true)),
            ("collection", "", Some(false)),
            ("replaces", "old.mp4", Some(true)),
            ("recorded_at", "2026-07-12", Some(false)),
            ("recorded_at", "0001-01-01T00:00:00Z", Some(false)),
            ("tags", long.as_str(), Some(false)),
            ("Title", long.as_str(), Some(false)),
            ("available_from", "2026-07-12T10:00:00", None),
            ("Visibility", "hidden", None),
        ] {
            let parsed = parse(&format!("{name} {}", STANDARD.encode(value))).ok();
            assert_eq!(parsed.map(|metadata| metadata.details.has_unreadable_target), expected, "{name} {value}");
        }
        assert_eq!(parse("tags !,FileName /w==,name YQ==").unwrap().file_name, "a");
    }

    #[test]
    fn every_form_of_not_released_makes_a_draft() {
        for (word, is_draft) in
            [("False", true), ("no", true), ("0", true), ("true", false), ("1999", false), ("", false)]
        {
            for value in [word.to_owned(), STANDARD.encode(word)] {
                assert_eq!(parse(&format!("released {value}")).unwrap().details.is_draft, is_draft, "{value}");
            }
        }
    }

    #[test]
    fn long_pairs_are_not_returned() {
        let long = format!("filename Y2xpcC5tcDQ=,x {},filetype dmlkZW8vbXA0", "A".repeat(METADATA_BYTES_MAX - 100));
        assert_eq!(parse(&long).unwrap().returned_pairs, "filename Y2xpcC5tcDQ=,filetype dmlkZW8vbXA0");
    }

    #[test]
    fn invalid_metadata_is_refused() {
        let long = format!("x {}", "A".repeat(METADATA_BYTES_MAX));
        for bad in ["title !", "filename /w==", "title YQ==,title YQ==", &long] {
            assert!(matches!(parse(bad), Err(TusError::Header(_))), "{bad:.40}");
        }
        let long_title = format!("title {}", STANDARD.encode("x".repeat(301)));
        assert!(parse(&long_title).is_err());
        assert!(parse("visibility YQ==").is_err(), "there is no visibility `a`");
    }
}
