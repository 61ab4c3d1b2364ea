//! Finds the time of a recording in its file, or else in the file's name. Times without a zone are local times of
//! this machine.

mod camcorder;
#[cfg(test)]
mod tests;
mod written_time;

use std::collections::HashMap;

use jiff::{SignedDuration, Timestamp, civil::DateTime, tz::TimeZone};
use tokio_util::sync::CancellationToken;
use triton_api::local_time::{clock_time_in, whole_day_in};
use triton_media_plan::Demuxer;

use crate::{
    Pipeline, PipelineError, Source,
    probe::{
        ffprobe::{Probe, parse},
        ffprobe_output::Report,
    },
};
use written_time::{NOON, time_in_text};

/// The tags with the time, the best first. The last one changes whenever a program converts the file.
const TAGS: [&str; 5] = ["com.apple.quicktime.creationdate", "date_recorded", "date", "creationdate", "creation_time"];
/// MP4 counts from 1904, but some programs count from 1970. ffprobe assumes such a program for every time before 1970.
const MP4_EPOCH_SHIFT: SignedDuration = SignedDuration::from_secs(2_082_844_800);
const DAY: SignedDuration = SignedDuration::from_hours(24);
/// Texts with these words have a time in UTC. Pixel phones write the first one.
const UTC_MARKS: [&str; 3] = ["PXL", "GMT", "UTC"];

/// Chooses between the time in a file and the one in its name.
pub fn recording_time(in_file: Option<Timestamp>, name: &str) -> Option<Timestamp> {
    chosen_time(in_file, name, &TimeZone::system())
}

fn chosen_time(in_file: Option<Timestamp>, name: &str, zone: &TimeZone) -> Option<Timestamp> {
    let is_named = |time: &Timestamp| {
        let year = TimeZone::UTC.to_datetime(*time).year();
        // A year alone may be the subject of a lesson, so it counts only if the stated time is impossible.
        let has_year = name.contains(&year.to_string()) && !in_file.is_some_and(is_plausible);
        year < 1970 && (has_year || time_in_text(name).is_some_and(|named| is_same_day(named, *time)))
    };
    let before_1970 = in_file.and_then(|time| time.checked_sub(MP4_EPOCH_SHIFT).ok()).filter(is_named);
    let in_name = || Some(day_in_zone(time_in_zone(time_in_text(name)?, name, zone), zone));
    before_1970.or(in_file).filter(|time| is_plausible(*time)).or_else(in_name)
}

impl Pipeline {
    /// Reads only the time in a file, for [`recording_time`]. [`Self::probe`] includes this.
    pub async fn time_in_file(
        &self,
        source: &Source,
        cancel: &CancellationToken,
    ) -> Result<Option<Timestamp>, PipelineError> {
        let probe = Probe { source, demuxer: self.demuxer(source).await?, search_options: "", cancel };
        let report = parse(&self.ffprobe(probe, "-show_format -of json").await?)?;
        self.stated_time(probe, &report).await
    }

    pub(crate) async fn stated_time(
        &self,
        probe: Probe<'_>,
        report: &Report,
    ) -> Result<Option<Timestamp>, PipelineError> {
        let zone = TimeZone::system();
        if probe.demuxer == Demuxer::MpegTs {
            return Ok(camcorder::time_in_stream(&self.read_head(probe.source, 0).await?, &zone));
        }
        Ok(time_in_tags(&report.format.tags, &zone))
    }
}

/// The result is implausible if all tags are.
fn time_in_tags(tags: &HashMap<String, String>, zone: &TimeZone) -> Option<Timestamp> {
    let tag =
        |wanted: &str| tags.iter().find(|(name, _)| name.eq_ignore_ascii_case(wanted)).map(|(_, text)| text.trim());
    let read = |text: &str| {
        let in_words = || TimeZone::UTC.to_timestamp(DateTime::strptime("%a %b %e %T %Y", text).ok()?).ok();
        let local = || Some(time_in_zone(in_words().or_else(|| time_in_text(text))?, text, zone));
        text.parse().ok().or_else(local)
    };
    // Audio recorders put only the time of day into `creation_time`.
    let time_of_day = tag("creation_time").filter(|text| text.len() == "00:00:00".len());
    let joined = tag("date").zip(time_of_day).map(|(day, time)| format!("{day} {time}"));
    let times: Vec<Timestamp> = TAGS.into_iter().filter_map(tag).chain(joined.as_deref()).filter_map(read).collect();
    let best = *times.iter().find(|time| is_plausible(**time)).or(times.last())?;
    times.into_iter().find(|time| is_exact(*time) && is_same_day(*time, best)).or(Some(day_in_zone(best, zone)))
}

/// Corrects a time of day that was read from `text` as UTC.
fn time_in_zone(time: Timestamp, text: &str, zone: &TimeZone) -> Timestamp {
    let is_utc = text.split(|letter: char| !letter.is_alphabetic()).any(|word| UTC_MARKS.contains(&word));
    if is_exact(time) && !is_utc { clock_time_in(zone, time) } else { time }
}

/// Corrects a time that stands for a whole day.
fn day_in_zone(time: Timestamp, zone: &TimeZone) -> Timestamp {
    let local = whole_day_in(zone, time);
    if !is_exact(time) && is_plausible(local) { local } else { time }
}

/// Returns false for a time that stands for a whole day.
fn is_exact(time: Timestamp) -> bool {
    TimeZone::UTC.to_datetime(time).time() != NOON
}

/// Allows for any time zone.
fn is_same_day(one: Timestamp, other: Timestamp) -> bool {
    one.duration_since(other).abs() <= DAY
}

fn is_plausible(time: Timestamp) -> bool {
    let civil = TimeZone::UTC.to_datetime(time);
    // A clock that was never set runs from the start of 1904 or 1970. People who date a film name only its day.
    let is_unset = match (civil.year(), civil.day_of_year()) {
        (1903 | 1969, 365) | (1904 | 1970, 1) => true,
        (1904 | 1970, _) => civil.time() != NOON,
        _ => false,
    };
    civil.year() > 1900 && !is_unset && time < Timestamp::now() + DAY * 2
}
