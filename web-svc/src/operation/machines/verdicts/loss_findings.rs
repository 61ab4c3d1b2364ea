//! The findings about lost files and lost changes.

use jiff::Timestamp;
use triton_api::rest::health::{Finding, Severity::Critical};

use super::{
    Losses,
    findings::{counting, finding, plural},
};
use crate::base::watermark::Gap;

pub(super) fn closed_site(gap: Gap) -> Finding {
    let time = |word: &str, at: Option<Timestamp>| {
        at.map_or_default(|at| at.strftime(&format!(" {word} %F %R UTC")).to_string())
    };
    let advice = format!(
        "The changes{}{} are undone, so people, tokens, links and videos that were removed or made private then are back. \
         A backup also undoes cuts. Remove them again, then run `tritonctl site open`. Until then, only administrators get in.",
        gap.from.map_or_else(|| " after the restored copy".to_owned(), |_| time("from", gap.from)),
        time("until", gap.until)
    );
    let mut found = finding(Critical, "site-closed", "The site is closed after a restore", &advice);
    (found.values.at, found.values.until) = (gap.from, gap.until);
    found
}

pub(super) fn lost_files(losses: &Losses) -> Option<Finding> {
    let text = format!("The storage has lost files of {}", plural(losses.videos, "video"));
    let names: Vec<String> = losses.names.iter().map(|video| format!("\n{} {:?}", video.id, video.title)).collect();
    let advice = format!(
        "Bring the disk or its files back, or upload the files again, for example from a backup.{}",
        names.concat()
    );
    let mut found = counting(losses.videos, finding(Critical, "files-lost", &text, &advice));
    found.values.videos.clone_from(&losses.names);
    (losses.videos > 0).then_some(found)
}
