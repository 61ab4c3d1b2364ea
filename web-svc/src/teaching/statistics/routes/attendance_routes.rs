//! Records and lists who has watched the videos of a collection.

use axum::{
    Extension,
    extract::State,
    response::{IntoResponse, Response},
};
use http::StatusCode;
use triton_accounts::{Identity, Unaudited};
use triton_api::{
    CollectionId, UserId, VideoId,
    rest::{
        editing::VersionQuery,
        statistics::{AttendancePage, AttendanceQuery, CsvQuery, EverybodyQuery, PlayReport, route},
        video::ShowQuery,
    },
};
use triton_http::{
    ApiError,
    request::extract::{Json, Query},
};

use super::{attended_videos_of, csv_tables::Table};
use crate::{
    library::{
        access::{Authorized, AuthorizedCollection, Manage, Watch, loan_view::recording_collection},
        videos::routes::video_list::page_limit,
    },
    teaching::{
        Teaching,
        statistics::attendance::{self, Lesson, own_progress},
    },
};

/// Report what you have played, for the attendance of a collection.
///
/// Take the path from the video's `attendance`, and send this only after you have told the person. Without `collection`, the
/// report is for the video's home. It does not count for the statistics, and `begins_view` is ignored.
///
/// A report may come late or twice. Name its `generation`, so that it counts for the file that was played.
#[utoipa::path(
    post, path = route::ATTEND, tag = "videos", operation_id = "reportAttendance", params(("id" = VideoId, Path, description = "The id of the video."), VersionQuery, ShowQuery),
    request_body = PlayReport,
    responses(
        (status = 204, description = "The report is recorded. The list shows it after the next batch."),
        (status = 401, description = "Nobody is signed in."),
        (status = 404, description = "The video does not exist."),
        (status = 409, description = "The video does not play yet, or the collection does not record that you watch it."),
        (status = 422, description = "The report has no range, too many, or an empty one."),
    )
)]
pub(super) async fn attend(
    State(app): State<Teaching>,
    Authorized { video, collections, caller, .. }: Authorized<Watch>,
    query: Result<Query<ShowQuery>, ApiError>,
    version: Result<Query<VersionQuery>, ApiError>,
    report: Result<Json<PlayReport>, ApiError>,
) -> Result<impl IntoResponse, ApiError> {
    let person = require_attendee(&caller)?;
    let collection = recording_collection(&caller, &video.value, &collections, query?.0.collection, app.now());
    attendance::record(&app, person, &video.value, collection, &report?.0, version?.0.generation)?;
    Ok((Extension(Unaudited), StatusCode::NO_CONTENT))
}

/// List the people who have watched the videos of a collection.
///
/// The list is sorted by name. It is empty unless the collection's `takes_attendance` is true.
///
/// With `everybody`, the audience means the people and groups with whom the collection is shared, without its editors and
/// without disabled accounts. For administrators, an internal collection covers all accounts.
#[utoipa::path(
    get, path = route::ATTENDANCE, tag = "collections", operation_id = "listAttendance", params(("id" = CollectionId, Path, description = "The id of the collection."), AttendanceQuery),
    responses(
        (status = 200, description = "A page of people.", body = AttendancePage),
        (status = 404, description = "The collection does not exist."),
    )
)]
pub(super) async fn list(
    State(app): State<Teaching>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Manage>,
    Query(query): Query<AttendanceQuery>,
) -> Result<Json<AttendancePage>, ApiError> {
    let limit = page_limit(query.limit)? as usize;
    let videos = attended_videos_of(&app, &caller, &collection).await?;
    Ok(Json(attendance::page(&app, &caller, &collection, videos, query, limit).await?))
}

/// Download the people who have watched the videos of a collection.
///
/// The table has a column for each of the first 500 videos, with the share that each person has played, in per cent.
/// A video that has had several files gets a further column at the end, with the version that each person has watched.
#[utoipa::path(
    get, path = route::ATTENDANCE_CSV, tag = "collections", operation_id = "downloadAttendance", params(("id" = CollectionId, Path, description = "The id of the collection."), CsvQuery, EverybodyQuery),
    responses(
        (status = 200, description = "The table.", content_type = "text/csv", body = String),
        (status = 404, description = "The collection does not exist."),
    )
)]
pub(super) async fn list_as_csv(
    State(app): State<Teaching>,
    AuthorizedCollection { collection, caller, .. }: AuthorizedCollection<Manage>,
    Query(CsvQuery { separator }): Query<CsvQuery>,
    Query(EverybodyQuery { everybody }): Query<EverybodyQuery>,
) -> Result<Response, ApiError> {
    let videos = attended_videos_of(&app, &caller, &collection).await?;
    let attendees = attendance::attendees(&app, &collection, &videos).await?;
    let mut columns = Vec::new();
    for id in videos.into_iter().take(attendance::VIDEOS_MAX) {
        columns.extend(app.store.video(id).await?.map(|video| Lesson::of(&video.value).video));
    }
    let missing =
        if everybody { attendance::not_begun(&app, &caller, &collection, &attendees).await? } else { Vec::new() };
    let attendees = attendees.into_iter().map(|(_, attendee)| attendee);
    let table = if everybody {
        Table::of_everybody(missing, attendees, &columns, collection.due_at)
    } else {
        Table::of_attendance(attendees, &columns)
    };
    table.into_download(&collection.title, separator)
}

pub(super) fn require_attendee(caller: &Identity) -> Result<UserId, ApiError> {
    let refusal = || caller.refusal("Only people with an account can attend. An API token needs the scope `read`.");
    own_progress::attendee(caller).ok_or_else(refusal)
}
