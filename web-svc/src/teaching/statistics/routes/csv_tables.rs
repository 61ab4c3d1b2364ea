//! Writes statistics and attendance as CSV files. All numbers are whole, so that spreadsheets read them in every language.

use std::collections::HashMap;

use axum::response::{IntoResponse as _, Response};
use http::{HeaderValue, header};
use jiff::Timestamp;
use triton_accounts::text_cell;
use triton_api::{
    VideoId,
    rest::statistics::{AssignedVideo, AttendedVideo, Attendee, MissingPerson, Separator, Statistics, StatisticsTable},
};
use triton_http::ApiError;

use crate::base::http::attachment::attachment;

/// The characters of a title that a file name keeps.
const TITLE_CHARS_MAX: usize = 50;

const PERSON_HEADINGS: [&str; 4] = ["User name", "Name", "Last day", "Videos finished"];

/// A table whose rows are made while it is written.
pub(super) struct Table<'a> {
    name: &'static str,
    headings: Vec<String>,
    rows: Box<dyn Iterator<Item = Vec<String>> + 'a>,
}

impl<'a> Table<'a> {
    pub(super) fn of_statistics(statistics: &'a Statistics, table: StatisticsTable) -> Self {
        match table {
            StatisticsTable::Days => {
                let rows = statistics.days.iter().map(|day| {
                    vec![
                        day.date.to_string(),
                        day.last_date.to_string(),
                        day.views.to_string(),
                        seconds(day.watched_ms),
                    ]
                });
                Self::new("days", &["First day", "Last day", "Views", "Seconds watched"], rows)
            }
            StatisticsTable::Retention => {
                let rows = statistics.retention.iter().map(|point| {
                    let begun = statistics.chapters.partition_point(|chapter| chapter.start_ms <= point.time_ms);
                    let chapter = statistics.chapters[..begun].last().map_or("", |chapter| &chapter.title);
                    let percent = format!("{:.0}", point.share * 100.0);
                    vec![point.time_ms.to_string(), text(chapter), point.plays.to_string(), percent]
                });
                Self::new("retention", &["Time in milliseconds", "Chapter", "Plays", "Per cent of views"], rows)
            }
            StatisticsTable::Videos => {
                let rows = statistics.videos.iter().map(|video| {
                    let id = text(&video.id.to_string());
                    vec![id, text(&video.title), video.views.to_string(), seconds(video.watched_ms)]
                });
                Self::new("videos", &["Id", "Title", "Views", "Seconds watched"], rows)
            }
        }
    }

    pub(super) fn of_attendance(people: impl Iterator<Item = Attendee> + 'a, videos: &'a [AssignedVideo]) -> Self {
        let rows =
            people.map(|person| person_cells(&person).into_iter().chain(video_cells(&person.videos, videos)).collect());
        let mut table = Self::new("attendance", &PERSON_HEADINGS, rows);
        table.headings.extend(video_headings(videos));
        table
    }

    /// Like [`Self::of_attendance`], with a status for each person. The people who have not begun come first.
    pub(super) fn of_everybody(
        missing: Vec<MissingPerson>,
        people: impl Iterator<Item = Attendee> + 'a,
        videos: &'a [AssignedVideo],
        due_at: Option<Timestamp>,
    ) -> Self {
        let missing = missing.into_iter().map(|person| {
            let mut row = vec![text(&person.name), text(&person.display_name)];
            row.extend(["", "0", "not begun", ""].map(str::to_owned));
            row.extend(video_cells(&[], videos));
            row
        });
        let begun = people.map(move |person| {
            let status = match person.finished_at.zip(due_at) {
                Some((finished_at, due_at)) if finished_at > due_at => "finished late",
                _ if person.finished_all => "finished",
                _ => "begun",
            };
            let end = [status.to_owned(), person.finished_at.map_or_default(|time| time.to_string())];
            person_cells(&person).into_iter().chain(end).chain(video_cells(&person.videos, videos)).collect::<Vec<_>>()
        });
        let mut table = Self::new("attendance", &PERSON_HEADINGS, missing.chain(begun));
        table.headings.extend(["Status", "Finished at"].map(str::to_owned));
        table.headings.extend(video_headings(videos));
        table
    }

    /// The response with a file that is named after `title`.
    pub(super) fn into_download(self, title: &str, separator: Separator) -> Result<Response, ApiError> {
        let title: String = title.replace(['/', '\\'], " ").chars().take(TITLE_CHARS_MAX).collect();
        let headers = [
            (header::CONTENT_TYPE, HeaderValue::from_static("text/csv; charset=utf-8")),
            (header::CONTENT_DISPOSITION, attachment(&format!("{title} - {}.csv", self.name), self.name)?),
            (header::CACHE_CONTROL, HeaderValue::from_static("no-store")),
        ];
        let delimiter = if separator == Separator::Semicolon { b';' } else { b',' };
        let mut builder = csv::WriterBuilder::new();
        builder.delimiter(delimiter).terminator(csv::Terminator::CRLF);
        // Excel needs the byte order mark to recognise UTF-8.
        let mut writer = builder.from_writer("\u{feff}".as_bytes().to_vec());
        for row in std::iter::once(self.headings).chain(self.rows) {
            writer.write_record(row).map_err(ApiError::internal)?;
        }
        let file = writer.into_inner().map_err(|error| ApiError::internal(error.into_error()))?;
        Ok((headers, file).into_response())
    }

    fn new(name: &'static str, headings: &[&str], rows: impl Iterator<Item = Vec<String>> + 'a) -> Self {
        Self { name, headings: headings.iter().map(ToString::to_string).collect(), rows: Box::new(rows) }
    }
}

fn person_cells(person: &Attendee) -> [String; 4] {
    [text(&person.name), text(&person.display_name), person.last_date.to_string(), person.finished.to_string()]
}

/// The columns of the versions come last, so that a new file moves no other column.
fn video_headings(videos: &[AssignedVideo]) -> impl Iterator<Item = String> {
    let of_version =
        |video: &AssignedVideo| Some(format!("{}: version watched (now {})", video.title, video.current_version?));
    videos
        .iter()
        .map(|video| video.title.clone())
        .chain(videos.iter().filter_map(of_version))
        .map(|heading| text(&heading))
}

/// The cells below [`video_headings`].
fn video_cells(begun: &[AttendedVideo], videos: &[AssignedVideo]) -> Vec<String> {
    let begun: HashMap<VideoId, &AttendedVideo> = begun.iter().map(|video| (video.id, video)).collect();
    let shares = videos.iter().map(|video| begun.get(&video.id).map(|watched| watched.percent.to_string()));
    let versions = videos.iter().filter(|video| video.current_version.is_some()).map(|video| {
        let watched = begun.get(&video.id)?;
        watched.version.or(watched.outdated_version).map(|version| version.to_string())
    });
    shares.chain(versions).map(Option::unwrap_or_default).collect()
}

/// A cell that stays text. A spreadsheet that expects another separator ignores the quotes and splits the cell, so its parts
/// must not begin with a formula either.
fn text(text: &str) -> String {
    let (mut cell, mut begins_part) = (String::new(), true);
    for letter in text_cell(text).chars() {
        if begins_part && matches!(letter, '=' | '+' | '-' | '@') {
            cell.push('\'');
        }
        cell.push(letter);
        begins_part = matches!(letter, ',' | ';' | '\t' | '\r' | '\n') || (begins_part && matches!(letter, ' ' | '"'));
    }
    cell
}

fn seconds(ms: u64) -> String {
    (ms.saturating_add(500) / 1000).to_string()
}
