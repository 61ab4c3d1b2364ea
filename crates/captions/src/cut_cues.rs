//! Moves stored captions with the cuts of their video, and back.

use std::ops::Range;

use triton_api::timeline::Timeline;

use super::{
    cue::{Captions, Cue},
    formats, markup,
    warnings::Warnings,
};

/// A cue stays if the cuts take at most this much of its time. More could be a word, and a cue does not tell which one.
const REMOVED_MS_MAX: u64 = 150;

/// The captions for the cut video. Returns `None` if no cue remains.
pub fn cut_captions(complete: &str, timeline: Timeline<'_>, original_ms: u64) -> Option<String> {
    if !timeline.is_cut() {
        return Some(complete.to_owned());
    }
    let Captions { head, cues, .. } = parse(complete)?;
    // Titles, comments and identifiers can quote the removed parts.
    let looks =
        head.split("\n\n").map(str::trim).filter(|block| block.starts_with("STYLE") || block.starts_with("REGION"));
    let head = std::iter::once("WEBVTT").chain(looks).collect::<Vec<_>>().join("\n\n") + "\n";
    let kept = cues.iter().filter(|cue| remains(cue, timeline, original_ms));
    let cues = kept.map(|cue| moved(cue, timeline.to_cut(cue.start_ms)..timeline.to_cut(cue.end_ms))).collect();
    Captions { head, cues, tail: String::new() }.into_webvtt()
}

/// Moves captions that were written for the cut video to the time of the original. Adds the cues that the cuts have taken
/// from the `earlier` complete captions.
pub fn uncut_captions(cut: &str, earlier: Option<&str>, timeline: Timeline<'_>, original_ms: u64) -> Option<String> {
    if !timeline.is_cut() {
        return Some(cut.to_owned());
    }
    let Captions { head, cues: written, tail } = parse(cut)?;
    let mut cues = earlier.and_then(parse).map_or_default(|earlier| earlier.cues);
    cues.retain(|cue| !remains(cue, timeline, original_ms));
    for cue in &written {
        // A cue across a cut is repeated on each side, because the next cuts would drop one that spans removed time.
        let mut ranges: Vec<_> = timeline.original_ranges(cue.start_ms..cue.end_ms).collect();
        let longest_ms = ranges.iter().map(|range| range.end - range.start).max().unwrap_or(0);
        ranges.retain(|range| range.end - range.start >= longest_ms.min(REMOVED_MS_MAX));
        cues.extend(ranges.into_iter().map(|range| moved(cue, range)));
    }
    cues.sort_by_key(|cue| cue.start_ms);
    Captions { head, cues, tail }.into_webvtt()
}

/// Converts the times of all cues. Unlike a cut, this hides nothing: a cue that would have no time left keeps its length.
pub fn retime_captions(webvtt: &str, convert_ms: &dyn Fn(u64) -> u64) -> Option<String> {
    let mut captions = parse(webvtt)?;
    for cue in &mut captions.cues {
        let start_ms = convert_ms(cue.start_ms);
        let end_ms = convert_ms(cue.end_ms);
        let len_ms = if end_ms > start_ms { end_ms - start_ms } else { cue.end_ms.saturating_sub(cue.start_ms) };
        *cue = moved(cue, start_ms..start_ms.saturating_add(len_ms));
    }
    captions.into_webvtt()
}

fn parse(webvtt: &str) -> Option<Captions> {
    formats::parse(webvtt, &mut Warnings::default()).ok()
}

fn remains(cue: &Cue, timeline: Timeline<'_>, original_ms: u64) -> bool {
    let kept_ms = timeline.kept_ms(cue.start_ms..cue.end_ms);
    // The last cue often outlasts the video.
    let removed_ms = cue.end_ms.min(original_ms).saturating_sub(cue.start_ms).saturating_sub(kept_ms);
    removed_ms <= REMOVED_MS_MAX && kept_ms > removed_ms
}

fn moved(cue: &Cue, times_ms: Range<u64>) -> Cue {
    let (payload, settings) = (markup::without_word_times(&cue.payload), cue.settings.clone());
    Cue { payload, settings, ..Cue::new(cue.line, times_ms.start, times_ms.end) }
}

#[cfg(test)]
mod tests {
    use triton_api::rest::editing::TimeRange;

    use super::*;

    const KEEP: [TimeRange; 2] =
        [TimeRange { start_ms: 1100, end_ms: 4000 }, TimeRange { start_ms: 6000, end_ms: 9000 }];
    const COMPLETE: &str = "WEBVTT secret\n\nNOTE secret\n\nSTYLE\n::cue { color: red }\n\n\
        secret-1\n00:00:01.000 --> 00:00:03.000 align:left\nHello <00:00:02.000>all\n\n\
        00:00:03.000 --> 00:00:04.500\nhalf secret\n\n00:00:05.000 --> 00:00:05.100\nsecret\n\n\
        00:00:07.000 --> 00:00:08.000\nBye\n\nNOTE secret\n";

    #[test]
    fn only_cues_that_the_cuts_spare_remain() {
        assert_eq!(
            cut_captions(COMPLETE, Timeline(&KEEP), 9000).unwrap(),
            "WEBVTT\n\nSTYLE\n::cue { color: red }\n\n00:00:00.000 --> 00:00:01.900 align:left\nHello all\n\n\
             00:00:03.900 --> 00:00:04.900\nBye\n"
        );
        assert_eq!(cut_captions(COMPLETE, Timeline(&[TimeRange { start_ms: 8000, end_ms: 9000 }]), 9000), None);
    }

    #[test]
    fn time_after_the_end_of_the_video_is_not_removed() {
        let late = "WEBVTT\n\n00:08.000 --> 00:10.000\nThanks\n";
        assert!(cut_captions(late, Timeline(&KEEP), 9000).is_some());
        assert!(cut_captions(late, Timeline(&KEEP), 10_000).is_none());
    }

    #[test]
    fn corrections_join_the_removed_cues() {
        let corrected = "WEBVTT\n\n00:00:02.000 --> 00:00:04.000\nacross\n";
        let complete = uncut_captions(corrected, Some(COMPLETE), Timeline(&KEEP), 9000).unwrap();
        let cues: Vec<_> = parse(&complete).unwrap().cues.into_iter().map(|cue| (cue.start_ms, cue.payload)).collect();
        let expected = [(3000, "half secret"), (3100, "across"), (5000, "secret"), (6000, "across")];
        assert_eq!(cues, expected.map(|(start_ms, text)| (start_ms, text.to_owned())));
        assert_eq!(cut_captions(&complete, Timeline(&KEEP), 9000).unwrap().matches("across").count(), 2);
    }
}
