//! Keeps the parts of a long recording together.

use std::borrow::Cow;

/// The name by which a file is sorted. A `GoPro` puts the number of the part before that of the recording: `GX020041`
/// follows `GX010041`. On older models, `GP010041` follows `GOPR0041`.
pub(super) fn sorted_as(stem: &str) -> Cow<'_, str> {
    recording_first(stem).map_or(stem.into(), Cow::Owned)
}

fn recording_first(stem: &str) -> Option<String> {
    let (name, rest) = stem.split_at_checked(8).filter(|_| stem.starts_with(['G', 'g']))?;
    let name = name.to_ascii_uppercase().replace("GOPR", "GP00");
    let digits = ["GH", "GP", "GS", "GX"].iter().find_map(|codec| name.strip_prefix(codec))?;
    if !digits.bytes().all(|digit| digit.is_ascii_digit()) || rest.starts_with(char::is_numeric) {
        return None;
    }
    let (part, recording) = digits.split_at(2);
    Some(format!("GOPR{recording} {part}{rest}"))
}
