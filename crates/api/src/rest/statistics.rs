//! The REST types of statistics and of attendance.

use jiff::{Timestamp, civil::Date};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use super::{editing::TimeRange, video::Chapter};
use crate::{VideoId, json_object};

/// Paths of statistics and of attendance.
pub mod route {
    /// Report what a player has played.
    pub const PLAYED: &str = "/media/{id}/played";
    /// The statistics of a video.
    pub const OF_VIDEO: &str = "/api/v1/videos/{id}/statistics";
    /// One of their tables as CSV.
    pub const OF_VIDEO_CSV: &str = "/api/v1/videos/{id}/statistics.csv";
    /// The statistics of a collection.
    pub const OF_COLLECTION: &str = "/api/v1/collections/{id}/statistics";
    /// One of their tables as CSV.
    pub const OF_COLLECTION_CSV: &str = "/api/v1/collections/{id}/statistics.csv";
    /// Report what a person has played, for the attendance of a collection.
    pub const ATTEND: &str = "/api/v1/videos/{id}/attendance";
    /// List the people who have watched the videos of a collection.
    pub const ATTENDANCE: &str = "/api/v1/collections/{id}/attendance";
    /// That list as CSV.
    pub const ATTENDANCE_CSV: &str = "/api/v1/collections/{id}/attendance.csv";
    /// The caller's own entry in that list.
    pub const PROGRESS: &str = "/api/v1/collections/{id}/progress";

    /// Returns true if a path takes the reports of players: about a view, or about their experience.
    pub fn is_player_report(path: &str) -> bool {
        let id = path.strip_prefix("/media/").and_then(|rest| rest.strip_suffix("/played"));
        id.is_some_and(|id| !id.contains('/')) || path == crate::rest::experience::route::REPORT
    }
}

/// The maximum number of ranges in one report.
pub const REPORT_RANGES_MAX: usize = 100;
/// The number of viewers from which a video has a curve.
pub const CURVE_VIEWERS_MIN: u64 = 5;
/// The share of a video from which a person has finished it, in per cent.
pub const FINISHED_PERCENT: u8 = 90;

/// The parts of a video that a player has played since its last report.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PlayReport {
    /// True for the first report of a view.
    #[serde(default)]
    pub begins_view: bool,
    /// The parts, in the time that viewers see. A part that was played twice occurs twice. Time after the end of the video is
    /// ignored.
    #[serde(deserialize_with = "json_object::list")]
    #[schema(min_items = 1, max_items = 100)]
    pub played: Vec<TimeRange>,
}

/// The statistics of a video, or of the videos whose home is a collection.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Statistics {
    /// The number of views.
    pub views: u64,
    /// The length of everything that was played, in milliseconds.
    pub watched_ms: u64,
    /// The days with views or time watched, the earliest first. Old days are merged into months, and old months into years.
    pub days: Vec<Period>,
    /// The curve. Empty below five viewers. For a collection, the curves of its videos follow each other.
    pub retention: Vec<RetentionPoint>,
    /// The length that the curve covers, in milliseconds. 0 without a curve.
    pub retention_ms: u64,
    /// The chapters on the curve. For a collection, each video with a curve is a chapter.
    pub chapters: Vec<Chapter>,
    /// The videos that the figures cover, in the order of the collection.
    pub videos: Vec<VideoFigures>,
}

/// The figures of a day, a month or a year. Days begin at midnight in UTC.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Period {
    /// The day, or the first day of the month or the year.
    pub date: Date,
    /// The last day. For a single day, it equals `date`.
    pub last_date: Date,
    /// The number of views.
    pub views: u64,
    /// The length of everything that was played, in milliseconds.
    pub watched_ms: u64,
}

/// One moment on the curve.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct RetentionPoint {
    /// The moment, in the time that viewers see.
    pub time_ms: u64,
    /// The number of times that it was played.
    pub plays: u64,
    /// The plays per view of the current file. It exceeds 1 if people watch this moment again. For a collection, the views are
    /// those of its most viewed video.
    pub share: f64,
}

/// The figures of one video.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct VideoFigures {
    /// The video's id.
    pub id: VideoId,
    /// The title.
    pub title: String,
    /// The number of views.
    pub views: u64,
    /// The length of everything that was played, in milliseconds.
    pub watched_ms: u64,
    /// True if the audience cannot play the video now, because it is withheld or not processed.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unavailable: bool,
}

/// A table of the statistics.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum StatisticsTable {
    /// Views and time watched per day.
    #[default]
    Days,
    /// The curve, with its chapters.
    Retention,
    /// Views and time watched per video.
    Videos,
}

/// The character between the cells of a CSV file.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum Separator {
    /// A comma.
    #[default]
    Comma,
    /// A semicolon, which Excel expects in languages with a decimal comma.
    Semicolon,
}

/// The choice of a table.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct TableQuery {
    /// The table. The default is `days`.
    #[serde(default)]
    #[param(inline)]
    pub table: StatisticsTable,
}

/// The format of a CSV file.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct CsvQuery {
    /// The character between the cells. The default is `comma`.
    #[serde(default)]
    #[param(inline)]
    pub separator: Separator,
}

/// Parameters of the attendance list.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct AttendanceQuery {
    /// The `next_cursor` of the previous page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cursor: Option<String>,
    /// Entries per page, 1 to 100. The default is 24.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[param(minimum = 1, maximum = 100)]
    pub limit: Option<u32>,
    /// Also list the people of the audience who have not begun, in `not_begun`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub everybody: bool,
}

/// The choice of the people in the attendance table.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub struct EverybodyQuery {
    /// Also list the people of the audience who have not begun, and add the columns `Status` and `Finished at`.
    #[serde(default)]
    pub everybody: bool,
}

/// A page of the attendance list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct AttendancePage {
    /// The people who have begun.
    pub items: Vec<Attendee>,
    /// Pass this value as `cursor` to get the next page. Null on the last page.
    #[schema(required)]
    pub next_cursor: Option<String>,
    /// All people of the audience who have not begun, sorted by name. Only on the first page, and only with `everybody`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub not_begun: Option<Vec<MissingPerson>>,
    /// The videos that people have to finish, in the order of the collection. Only on the first page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assigned: Option<Vec<AssignedVideo>>,
}

/// A video that the audience of a collection can watch, or could until its end. Hand-ins are never assigned.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct AssignedVideo {
    /// The video's id.
    pub id: VideoId,
    /// The title.
    pub title: String,
    /// The number of the file that plays. Absent if the video has had only one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub current_version: Option<u32>,
}

/// A person of a collection's audience who has not begun to watch, or has not handed in.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct MissingPerson {
    /// The user name.
    pub name: String,
    /// The name that others see.
    pub display_name: String,
}

/// A person who has watched videos of a collection.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Attendee {
    /// The user name.
    pub name: String,
    /// The name that others see.
    pub display_name: String,
    /// The last day on which the person watched, in UTC.
    pub last_date: Date,
    /// The number of assigned videos of which the person has played at least 90 per cent.
    pub finished: usize,
    /// The time at which the person had finished all videos that the audience can play now. Absent if they have not, or if
    /// an older version has recorded it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub finished_at: Option<Timestamp>,
    /// True if the person has finished all videos that the audience can play now.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub finished_all: bool,
    /// The videos that the person has begun, in the order of the collection.
    pub videos: Vec<AttendedVideo>,
}

/// The share of a video that a person has played.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct AttendedVideo {
    /// The video's id.
    pub id: VideoId,
    /// The share, from 0 to 100. Parts that were played again count once.
    pub percent: u8,
    /// The number of the file with which the person finished, or else of the latest one that they played. Absent if they
    /// have played no file that counts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<u32>,
    /// The number of a file that the person has finished, but that no longer counts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub outdated_version: Option<u32>,
}

/// The number of assigned videos that a person has finished in a collection.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Completion {
    /// The videos of which they have played at least 90 per cent.
    pub finished: usize,
    /// The videos that the audience can watch, or could until their end.
    pub total: usize,
    /// True if there are videos, and the person has finished all of them.
    pub finished_all: bool,
    /// The time at which they finished the last one. Absent if they have not, or if an older version has recorded it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub finished_at: Option<Timestamp>,
}

/// The caller's attendance in a collection.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct OwnProgress {
    /// The figures for the whole collection.
    pub completion: Completion,
    /// True if the caller has finished all videos, and no further one has a later start time.
    pub is_course_finished: bool,
    /// The assigned videos that the caller finds now, in the order of the collection.
    pub videos: Vec<OwnShare>,
}

/// The caller's attendance of one video.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct OwnShare {
    /// The video.
    pub video: AssignedVideo,
    /// The share that counts.
    pub watched: AttendedVideo,
    /// True from 90 per cent on.
    pub finished: bool,
    /// The start of the first part that the caller has not played.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub missing_from_ms: Option<u64>,
}
