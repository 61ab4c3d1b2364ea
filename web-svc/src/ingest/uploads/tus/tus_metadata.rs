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
pub struct Metadata {
    pub file_name: String,
    pub details: Details,
    /// The name of the person who hands the video in.
    pub(super) sender: String,
    /// The pairs that are returned to clients, as they were sent.
    pub returned_pairs: String,
}

/// Parses the header: pairs of a name and a base64 value, separated by commas. Unknown names are ignored, and so is
/// the case of names. Otherwise, `Visibility` would publish a private video.
pub fn parse(text: &str) -> Result<Metadata, TusError> {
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
