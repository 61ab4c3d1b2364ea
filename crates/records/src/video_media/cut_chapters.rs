//! Moves chapters with the cuts of a video, in lists and in descriptions.

use triton_api::{rest::video::Chapter, timeline::Timeline};

use crate::video::chapters::{Entry, entries};

/// A cut chapter needs this much time to keep its title. Less is the rest of an imprecise cut.
const KEPT_MS_MIN: u64 = 1000;

/// The chapters that remain, in the time of the cut video.
pub fn cut_chapters(chapters: &[Chapter], timeline: Timeline<'_>) -> Vec<Chapter> {
    if !timeline.is_cut() {
        return chapters.to_vec();
    }
    let starts: Vec<u64> = chapters.iter().map(|chapter| chapter.start_ms).collect();
    let moved = cut_starts(&starts, timeline).into_iter().zip(chapters);
    moved
        .filter_map(|(start_ms, chapter)| Some(Chapter { start_ms: start_ms?, title: chapter.title.clone() }))
        .collect()
}

/// Rewrites the lines of the chapters that remain, and drops the others.
pub(super) fn cut_description(complete: &str, timeline: Timeline<'_>) -> String {
    let moved = cut_entries(complete, timeline);
    if !timeline.is_cut() || moved.is_empty() {
        return complete.to_owned();
    }
    let lines = complete.lines().enumerate().filter_map(|(number, text)| {
        let chapter = moved.iter().find(|(entry, _)| entry.line == number);
        chapter.map_or(Some(text.to_owned()), |(entry, cut_ms)| cut_ms.map(|ms| line(ms, entry.title)))
    });
    lines.collect::<Vec<_>>().join("\n")
}

/// Moves chapters to the `recorded` parts of a broadcast. Nobody can undo this, so the lines keep their form if none moves.
pub(super) fn without_gaps(description: &str, recorded: Timeline<'_>) -> String {
    let stays = cut_entries(description, recorded).iter().all(|(entry, cut_ms)| *cut_ms == Some(entry.start_ms));
    if stays { description.to_owned() } else { cut_description(description, recorded) }
}

/// Reverses [`cut_description`] for the cuts `from`, and keeps the edits since. `earlier` is the description from before them.
///
/// A chapter lasts until the next one. So a removed title is left out if the edits would stretch it over a part that the cuts
/// `to` show, or if it would no longer be in a list.
pub(super) fn uncut_description(current: &str, earlier: Option<&str>, from: Timeline<'_>, to: Timeline<'_>) -> String {
    let earlier = earlier.unwrap_or_default();
    if cut_description(earlier, from) == current {
        return earlier.to_owned();
    }
    let (moved, mut written) = (cut_entries(earlier, from), listed(current));
    if !from.is_cut() || written.is_empty() {
        return current.to_owned();
    }
    for entry in &mut written {
        let known = moved.iter().find(|(_, cut_ms)| cut_ms.is_some_and(|ms| ms / 1000 * 1000 == entry.start_ms));
        entry.start_ms = known.map_or_else(|| from.to_original(entry.start_ms), |(known, _)| known.start_ms);
    }
    let keeps_its_end = |removed: &Entry<'_>| {
        let next = moved.iter().find(|(next, cut_ms)| cut_ms.is_some() && next.line > removed.line);
        next.is_none_or(|(next, _)| written.iter().any(|entry| entry.start_ms == next.start_ms))
    };
    let removed = moved.iter().zip(cut_entries(earlier, to)).filter(|((_, cut_ms), _)| cut_ms.is_none());
    let removed =
        removed.filter_map(|(_, (entry, next_ms))| (next_ms.is_some() || keeps_its_end(&entry)).then_some(entry));
    let removed: Vec<_> = removed.collect();
    let all = merged(current, &written, &removed);
    if listed(&all).len() == written.len() + removed.len() { all } else { merged(current, &written, &[]) }
}

/// Rewrites the lines of the `written` chapters, and puts the `removed` ones between them.
fn merged(description: &str, written: &[Entry<'_>], removed: &[Entry<'_>]) -> String {
    let first_ms = written.iter().chain(removed).map(|entry| entry.start_ms).min();
    let line = |entry: &Entry<'_>| line(if Some(entry.start_ms) == first_ms { 0 } else { entry.start_ms }, entry.title);
    let (mut removed, mut lines, mut list_end) = (removed.iter().peekable(), Vec::new(), 0);
    for (number, text) in description.lines().enumerate() {
        let Some(entry) = written.iter().find(|entry| entry.line == number) else {
            lines.push(text.to_owned());
            continue;
        };
        lines.extend(
            std::iter::from_fn(|| removed.next_if(|one| one.start_ms <= entry.start_ms)).chain([entry]).map(line),
        );
        list_end = lines.len();
    }
    lines.splice(list_end..list_end, removed.map(line));
    lines.join("\n")
}

/// The chapters of a description. A single one is no list for players, but cuts leave such a line.
fn listed(description: &str) -> Vec<Entry<'_>> {
    let list = entries(description, None);
    let single = |(line, text)| Some(Entry { line, start_ms: 0, title: str::strip_prefix(text, "0:00 ")? });
    if list.is_empty() { description.lines().enumerate().filter_map(single).collect() } else { list }
}

/// The lines of a description that list its chapters.
pub(super) fn chapter_lines(description: &str) -> Vec<String> {
    let lines: Vec<_> = description.lines().collect();
    listed(description).iter().filter_map(|entry| Some((*lines.get(entry.line)?).to_owned())).collect()
}

/// Replaces the chapters of a description, and keeps its other text.
pub(super) fn with_chapter_lines(description: &str, chapters: &[String]) -> String {
    if chapter_lines(description) == chapters {
        return description.to_owned();
    }
    let numbers: Vec<usize> = listed(description).iter().map(|entry| entry.line).collect();
    let others = description.lines().enumerate().filter(|(number, _)| !numbers.contains(number));
    let mut lines: Vec<&str> = others.map(|(_, text)| text).collect();
    let at = numbers.first().copied().unwrap_or(lines.len());
    lines.splice(at..at, chapters.iter().map(String::as_str));
    lines.join("\n")
}

/// The chapters of a description, each with its start after the cuts if it remains.
fn cut_entries<'a>(description: &'a str, timeline: Timeline<'_>) -> Vec<(Entry<'a>, Option<u64>)> {
    let entries = listed(description);
    let starts: Vec<u64> = entries.iter().map(|entry| entry.start_ms).collect();
    entries.into_iter().zip(cut_starts(&starts, timeline)).collect()
}

/// The new start of each chapter; `None` if it is removed. The first one that remains begins with the video.
fn cut_starts(starts: &[u64], timeline: Timeline<'_>) -> Vec<Option<u64>> {
    let mut first_ms = None;
    let moved = starts.iter().map(|&start_ms| {
        let end_ms = starts.iter().copied().find(|&later_ms| later_ms > start_ms).unwrap_or(u64::MAX);
        let remains = timeline.kept_ms(start_ms..end_ms) >= KEPT_MS_MIN.min(end_ms - start_ms);
        remains.then(|| if *first_ms.get_or_insert(start_ms) == start_ms { 0 } else { timeline.to_cut(start_ms) })
    });
    moved.collect()
}

fn line(start_ms: u64, title: &str) -> String {
    match (start_ms / 3_600_000, start_ms / 60_000 % 60, start_ms / 1000 % 60) {
        (0, minutes, seconds) => format!("{minutes}:{seconds:02} {title}"),
        (hours, minutes, seconds) => format!("{hours}:{minutes:02}:{seconds:02} {title}"),
    }
}

#[cfg(test)]
mod tests {
    use triton_api::rest::editing::TimeRange;

    use super::*;

    const KEEP: [TimeRange; 2] =
        [TimeRange { start_ms: 70_000, end_ms: 120_400 }, TimeRange { start_ms: 180_000, end_ms: 300_000 }];
    const COMPLETE: &str = "Week 3\n- Waiting 0:00\n- Welcome 1:00\n- Grades 2:00\n- Proof 3:00\nSee you";

    #[test]
    fn removed_chapters_leave_the_description_and_return_unchanged() {
        let cut = cut_description(COMPLETE, Timeline(&KEEP));
        assert_eq!(cut, "Week 3\n0:00 Welcome\n0:50 Proof\nSee you");
        assert_eq!(uncut_description(&cut, Some(COMPLETE), Timeline(&KEEP), Timeline(&[])), COMPLETE);
    }

    #[test]
    fn edits_of_a_cut_description_survive_the_undo() {
        let edited = "Week 4\n0:00 Welcome\n0:50 Proof\n1:30 Questions\nBye";
        assert_eq!(
            uncut_description(edited, Some(COMPLETE), Timeline(&KEEP), Timeline(&[])),
            "Week 4\n0:00 Waiting\n1:00 Welcome\n2:00 Grades\n3:00 Proof\n3:39 Questions\nBye"
        );
        assert_eq!(uncut_description("0:00 A\n0:10 B", None, Timeline(&KEEP), Timeline(&[])), "0:00 A\n1:20 B");
    }

    #[test]
    fn removed_titles_stay_hidden_after_any_edit_of_the_list() {
        for edited in ["No list", "0:00 Welcome", "0:50 Proof", "0:00 Hello\n0:50 Theorem", "0:00 Welcome\n1:10 Proof"]
        {
            let complete = uncut_description(edited, Some(COMPLETE), Timeline(&KEEP), Timeline(&KEEP));
            let again = cut_description(&complete, Timeline(&KEEP));
            assert!(!again.contains("Grades") && !again.contains("Waiting"), "{edited} becomes {again}");
            assert_eq!(again.lines().count(), edited.lines().count(), "{edited} becomes {again}");
        }
    }

    #[test]
    fn other_chapters_take_the_place_of_the_listed_ones() {
        let chapters = chapter_lines("Old\n0:00 A\n0:10 B");
        assert_eq!(with_chapter_lines(COMPLETE, &chapters), "Week 3\n0:00 A\n0:10 B\nSee you");
        assert_eq!(with_chapter_lines("New", &chapters), "New\n0:00 A\n0:10 B");
        assert_eq!(with_chapter_lines("New\n0:00 Alone", &chapters), "New\n0:00 A\n0:10 B");
        assert_eq!(with_chapter_lines(COMPLETE, &[]), "Week 3\nSee you");
    }

    #[test]
    fn description_without_chapters_stays() {
        let text = "We meet at 9:30\r\nin room 4\n";
        assert_eq!(cut_description(text, Timeline(&KEEP)), text);
        assert_eq!(uncut_description(text, None, Timeline(&KEEP), Timeline(&[])), text);
    }
}
