//! The routes that the session of a launch may use. A new route is closed to it until it is listed here.

use http::Method;
use triton_api::ProblemType;
use triton_http::ApiError;

use crate::Person;

/// Refuses other routes. Within these, `may` decides about each video and collection.
pub(crate) fn check_route(person: &Person, method: &Method, path: &str) -> Result<(), ApiError> {
    let is_read = matches!(*method, Method::GET | Method::HEAD);
    let parts: Vec<&str> = path.strip_prefix("/api/v1").unwrap_or(path).split('/').skip(1).collect();
    if person.is_platform_guest() && !(is_read && is_for_guests(&parts)) {
        return Err(ApiError::new(ProblemType::Forbidden, "Guests only watch. Sign in at the platform to do this."));
    }
    let is_open = match parts.as_slice() {
        ["collections", _, "copy" | "pin"] => false,
        ["videos" | "uploads" | "broadcasts" | "media" | "duplicates", ..]
        | ["collections", _, ..]
        | ["lti", "session", ..] => true,
        [
            "session" | "site" | "collections" | "search" | "questions" | "continue" | "history" | "my-videos"
            | "download",
        ]
        | ["hand-in-links", _] => is_read,
        _ => false,
    };
    let detail = "A launch from a learning platform reaches only its course. Sign in on the website to do this.";
    if is_open { Ok(()) } else { Err(ApiError::new(ProblemType::Forbidden, detail)) }
}

/// Comments have the names of the class, so guests do not read them.
fn is_for_guests(parts: &[&str]) -> bool {
    !matches!(parts, ["videos", _, "comments" | "discussion", ..] | ["questions" | "hand-in-links", ..])
}
