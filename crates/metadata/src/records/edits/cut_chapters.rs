//! Moves chapters with the cuts of a video, in lists and in descriptions.

use triton_api::{rest::video::Chapter, timeline::Timeline};

use crate::records::chapters::{Entry, entries};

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
        moved.iter().find(|(entry, _)| entry.line == number).map_or(Some(text), |(_, cut)| cut.as_deref())
    });
    lines.collect::<Vec<_>>().join("\n")
}

/// Reverses [`cut_description`], and keeps the edits since. `earlier` is the description from before the cuts.
pub(super) fn uncut_description(current: &str, earlier: Option<&str>, timeline: Timeline<'_>) -> String {
    let earlier = earlier.unwrap_or_default();
    if cut_description(earlier, timeline) == current {
        return earlier.to_owned();
    }
    let (moved, written) = (cut_entries(earlier, timeline), entries(current, None));
    if !timeline.is_cut() || (moved.is_empty() && written.is_empty()) {
        return current.to_owned();
    }
    let mut removed = moved.iter().filter(|(_, cut)| cut.is_none()).map(|(entry, _)| entry).peekable();
    let has_removed_start = removed.peek().is_some_and(|entry| entry.start_ms == 0);
    let (mut lines, mut list_end) = (Vec::new(), None);
    for (number, text) in current.lines().enumerate() {
        let known = moved.iter().find(|(_, cut)| cut.as_deref() == Some(text)).map(|(entry, _)| *entry);
        let new = written.iter().find(|entry| entry.line == number).map(|entry| match entry.start_ms {
            0 if !has_removed_start => *entry,
            cut_ms => Entry { start_ms: timeline.to_original(cut_ms), ..*entry },
        });
        let Some(Entry { start_ms, title, .. }) = known.or(new) else {
            lines.push(text.to_owned());
            continue;
        };
        while let Some(before) = removed.next_if(|entry| entry.start_ms <= start_ms) {
            lines.push(line(before.start_ms, before.title));
        }
        lines.push(line(start_ms, title));
        list_end = Some(lines.len());
    }
    let list_end = list_end.unwrap_or(lines.len());
    lines.splice(list_end..list_end, removed.map(|entry| line(entry.start_ms, entry.title)));
    lines.join("\n")
}

/// The lines of a description that list its chapters.
pub(super) fn chapter_lines(description: &str) -> Vec<String> {
    let lines: Vec<_> = description.lines().collect();
    entries(description, None).iter().filter_map(|entry| Some((*lines.get(entry.line)?).to_owned())).collect()
}

/// Replaces the chapters of a description, and keeps its other text.
pub(super) fn with_chapter_lines(description: &str, chapters: &[String]) -> String {
    if chapter_lines(description) == chapters {
        return description.to_owned();
    }
    let listed: Vec<usize> = entries(description, None).iter().map(|entry| entry.line).collect();
    let others = description.lines().enumerate().filter(|(number, _)| !listed.contains(number));
    let mut lines: Vec<&str> = others.map(|(_, text)| text).collect();
    let at = listed.first().copied().unwrap_or(lines.len());
    lines.splice(at..at, chapters.iter().map(String::as_str));
    lines.join("\n")
}

/// The chapters of a description, each with its line after the cuts if it remains.
fn cut_entries<'a>(description: &'a str, timeline: Timeline<'_>) -> Vec<(Entry<'a>, Option<String>)> {
    let entries = entries(description, None);
    let starts: Vec<u64> = entries.iter().map(|entry| entry.start_ms).collect();
    let moved = entries.into_iter().zip(cut_starts(&starts, timeline));
    moved.map(|(entry, start_ms)| (entry, start_ms.map(|start_ms| line(start_ms, entry.title)))).collect()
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
        assert_eq!(uncut_description(&cut, Some(COMPLETE), Timeline(&KEEP)), COMPLETE);
    }

    #[test]
    fn edits_of_a_cut_description_survive_the_undo() {
        let edited = "Week 4\n0:00 Welcome\n0:50 Proof\n1:30 Questions\nBye";
        assert_eq!(
            uncut_description(edited, Some(COMPLETE), Timeline(&KEEP)),
            "Week 4\n0:00 Waiting\n1:00 Welcome\n2:00 Grades\n3:00 Proof\n3:39 Questions\nBye"
        );
        assert_eq!(uncut_description("0:00 A\n0:10 B", None, Timeline(&KEEP)), "0:00 A\n1:20 B");
    }

    #[test]
    fn other_chapters_take_the_place_of_the_listed_ones() {
        let chapters = chapter_lines("Old\n0:00 A\n0:10 B");
        assert_eq!(with_chapter_lines(COMPLETE, &chapters), "Week 3\n0:00 A\n0:10 B\nSee you");
        assert_eq!(with_chapter_lines("New", &chapters), "New\n0:00 A\n0:10 B");
        assert_eq!(with_chapter_lines(COMPLETE, &[]), "Week 3\nSee you");
    }

    #[test]
    fn description_without_chapters_stays() {
        let text = "We meet at 9:30\r\nin room 4\n";
        assert_eq!(cut_description(text, Timeline(&KEEP)), text);
        assert_eq!(uncut_description(text, None, Timeline(&KEEP)), text);
    }
}
