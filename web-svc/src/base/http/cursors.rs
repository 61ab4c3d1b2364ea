//! The cursors of searches and of the history.

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use triton_http::ApiError;

/// Joins the fields of a position in a list to a cursor.
pub fn cursor<const N: usize>(fields: &[String; N]) -> String {
    URL_SAFE_NO_PAD.encode(fields.join("\n"))
}

/// Reads the fields of a cursor. `None` if it belongs to another list, or was changed.
pub(crate) fn fields<const N: usize>(cursor: &str) -> Option<[String; N]> {
    let text = String::from_utf8(URL_SAFE_NO_PAD.decode(cursor).ok()?).ok()?;
    text.split('\n').map(str::to_owned).collect::<Vec<_>>().try_into().ok()
}

pub(crate) fn invalid_cursor() -> ApiError {
    ApiError::bad_request("The cursor is invalid for this list. Start again without a cursor.")
}
