//! The value of `--embed-origins`.

use std::str::FromStr;

use triton_http::{PublicUrl, public_url::PublicUrlError};

/// The sites that may show embedded videos in a frame.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum EmbedOrigins {
    /// All sites.
    All,
    /// The sites with these origins. The list may be empty.
    These(Vec<String>),
}

impl FromStr for EmbedOrigins {
    type Err = PublicUrlError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text {
            "" => Ok(Self::All),
            "none" => Ok(Self::These(Vec::new())),
            _ => text.split(',').map(embed_origin).collect::<Result<_, _>>().map(Self::These),
        }
    }
}

/// The origin of a website, or of the pages in an app, such as `moodleappfs://localhost`.
fn embed_origin(text: &str) -> Result<String, PublicUrlError> {
    let text = text.trim();
    let is_scheme = |scheme: &str| !scheme.is_empty() && scheme.bytes().all(|byte| byte.is_ascii_alphanumeric());
    if text.strip_suffix("://localhost").is_some_and(is_scheme) {
        return Ok(text.to_owned());
    }
    text.parse::<PublicUrl>().map(|url| url.to_string())
}
