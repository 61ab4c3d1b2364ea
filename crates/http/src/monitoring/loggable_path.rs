//! Keeps secrets in paths out of logs.

use std::borrow::Cow;

/// The part of a path before a secret: playback grants, links and invitations.
const BEFORE_SECRETS: &[&str] = &[
    "/g/",
    "/s/",
    "/cs/",
    "/l/",
    "/hand-in/",
    "/invite/",
    "/api/v1/links/",
    "/api/v1/collection-links/",
    "/api/v1/hand-in-links/",
    "/api/v1/stream-links/",
    "/api/v1/invitations/",
    "/password/",
    "/api/v1/password-links/",
    "/lti/register/",
    "/confirm/",
    "/api/v1/email-confirmations/",
    "/unsubscribe/",
    "/api/v1/unsubscriptions/",
];
/// The number of characters of a secret that logs contain, so that requests can be told apart.
const SHOWN_CHARS: usize = 6;

/// A path as it may appear in logs: secrets are shortened.
pub fn loggable_path(path: &str) -> Cow<'_, str> {
    let rest = path.strip_prefix("/embed").unwrap_or(path);
    let Some(before) = BEFORE_SECRETS.iter().find(|before| rest.starts_with(**before)) else { return path.into() };
    let start = path.len() - rest.len() + before.len();
    let (before, rest) = path.split_at(start);
    let secret = rest.split('/').next().unwrap_or_default();
    let shown: String = secret.chars().take(SHOWN_CHARS).collect();
    let after = rest.get(secret.len()..).unwrap_or_default();
    format!("{before}{shown}…{after}").into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn secrets_are_shortened() {
        for (path, logged) in [
            ("/media/a/master.m3u8", "/media/a/master.m3u8"),
            ("/g/abcdefghijkl/media/a/master.m3u8", "/g/abcdef…/media/a/master.m3u8"),
            ("/s/abcdefghijkl", "/s/abcdef…"),
            ("/embed/s/abcdefghijkl", "/embed/s/abcdef…"),
            ("/embed/abcdefghijkl", "/embed/abcdefghijkl"),
            ("/api/v1/links/abcdefghijkl", "/api/v1/links/abcdef…"),
            ("/password/abcdefghijkl", "/password/abcdef…"),
            ("/api/v1/password-links/abcdefghijkl", "/api/v1/password-links/abcdef…"),
            ("/invite/ä", "/invite/ä…"),
        ] {
            assert_eq!(loggable_path(path), logged);
        }
    }
}
