//! Reports about videos and comments. A report hides nothing: an administrator decides, and then settles it.
//!
//! A report keeps the reported text, so that an edit hides nothing. It ends with its subject, so that erased words do not live on.

pub(crate) mod routes;

use std::time::Duration;

use jiff::SignedDuration;
use tokio::time::timeout;
use triton_accounts::{Identity, NotedChange};
use triton_api::{
    CommentId, Generation, ProblemType, ReportId, UserId,
    rest::{
        activity::ActivityKind,
        taking_part::{ContentReport, MESSAGE_CHARS_MAX, NewContentReport},
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{CHANGE_OPS_MAX, Change, Expect},
    store::StoreError,
};
use triton_records::{CommentRecord, NoticeEntry, NoticeKind, Recipient, ReportRecord, VideoRecord};

use crate::{
    library::{site, videos::takedown},
    teaching::{Teaching, comments},
};

const OPEN_MAX: usize = 1_000;
const OPEN_PER_PERSON_MAX: usize = 20;
/// Nobody needs the name of a reporter for longer.
const KEPT_FOR: SignedDuration = SignedDuration::from_hours(90 * 24);
const LOCK_TIMEOUT: Duration = Duration::from_secs(10);

async fn report(
    app: &Teaching,
    caller: &Identity,
    reporter: UserId,
    video: &VideoRecord,
    new: NewContentReport,
) -> Result<(), ApiError> {
    if !site::read(&app.store).await?.allow_reports {
        return Err(ApiError::new(
            ProblemType::Forbidden,
            "This site takes no reports. An administrator can change that.",
        ));
    }
    if new.message.chars().count() > MESSAGE_CHARS_MAX {
        let detail = format!("`message` can have at most {MESSAGE_CHARS_MAX} characters.");
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    let text = match new.comment {
        Some(id) => {
            let text = comments::readable_text(app, caller, video, None, id).await?;
            text.ok_or_else(|| ApiError::not_found(format!("There is no comment {id}.")))?
        }
        None => text_of(video),
    };
    let now = app.now();
    let record = ReportRecord {
        v: 1,
        id: ReportId::generate(),
        reporter,
        video_id: video.id,
        comment_id: new.comment,
        text: Some(text),
        generation: playing_generation(video).filter(|_| new.comment.is_none()),
        message: new.message.trim().to_owned(),
        created_at: now,
        expires_at: now + KEPT_FOR,
    };
    add(app, &record).await?;
    // The subject may have been erased since it was read.
    comments::sweep::delete_lost_reports(app).await
}

/// A second report of the same person about the same thing changes nothing. Several web services can exceed a limit by one each.
async fn add(app: &Teaching, record: &ReportRecord) -> Result<(), ApiError> {
    let busy = |_| ApiError::new(ProblemType::Unavailable, "Too many reports are arriving. Try again in a minute.");
    let _counting = timeout(LOCK_TIMEOUT, app.new_report.lock()).await.map_err(busy)?;
    let open = app.store.open_reports().await?;
    let own: Vec<&ReportRecord> = open.iter().filter(|report| report.reporter == record.reporter).collect();
    if own.iter().any(|report| is_same_subject(report, record)) {
        return Ok(());
    }
    if own.len() >= OPEN_PER_PERSON_MAX || open.len() >= OPEN_MAX {
        let detail = "Too many reports are waiting. Try again when an administrator has looked at them.";
        return Err(ApiError::new(ProblemType::Conflict, detail));
    }
    let now = record.created_at;
    let notice = NoticeEntry::new(NoticeKind::Report, [Recipient::Administrators], now);
    let change = Change::new().put(record.key(), Expect::Anything, record)?.with_notices(vec![notice], now)?;
    Ok(app.journal.commit(change).await.map(drop)?)
}

/// Deletes a report, and all others about the same video or comment.
async fn settle(app: &Teaching, id: ReportId) -> Result<(), ApiError> {
    let mut reports = app.store.open_reports().await?;
    let settled = find(&reports, id)?;
    reports.retain(|report| is_same_subject(report, &settled));
    for reports in reports.chunks(CHANGE_OPS_MAX) {
        let change = reports.iter().fold(Change::new(), |change, report| change.delete(report.key(), Expect::Anything));
        app.journal.commit(change).await?;
    }
    Ok(())
}

/// Deletes the reported comment, or takes the reported video down. This ends all reports about it.
async fn remove_subject(app: &Teaching, admin: &Identity, id: ReportId) -> Result<(), ApiError> {
    let report = find(&app.store.open_reports().await?, id)?;
    if let Some(id) = report.comment_id {
        let comment = stored_comment(app, id).await?.ok_or_else(no_report)?;
        return comments::delete_with_replies(app, admin, id, &comment).await;
    }
    takedown::take_down(app, report.video_id).await?;
    let noted = NotedChange::of_access("video-taken-down");
    let noted = NotedChange { kind: ActivityKind::VideoDeleted, video: Some(report.video_id), ..noted };
    app.accounts.note(admin, vec![noted]).await;
    comments::sweep::delete_lost_reports(app).await
}

fn find(reports: &[ReportRecord], id: ReportId) -> Result<ReportRecord, ApiError> {
    reports.iter().find(|report| report.id == id).cloned().ok_or_else(no_report)
}

fn no_report() -> ApiError {
    ApiError::not_found("There is no such report. Somebody may have settled it.")
}

fn is_same_subject(one: &ReportRecord, other: &ReportRecord) -> bool {
    one.video_id == other.video_id && one.comment_id == other.comment_id
}

/// `None` if the subject has just been deleted.
async fn view(app: &Teaching, report: ReportRecord) -> Result<Option<ContentReport>, ApiError> {
    let Some(video) = app.store.video(report.video_id).await?.map(|video| video.value) else { return Ok(None) };
    let mut comment = None;
    if let Some(id) = report.comment_id {
        let Some(found) = stored_comment(app, id).await? else { return Ok(None) };
        comment = Some(found);
    }
    let present_text = comment.as_ref().map_or_else(|| text_of(&video), |comment| comment.text.clone());
    Ok(Some(ContentReport {
        id: report.id,
        video_id: report.video_id,
        is_in_trash: video.deleted_at.is_some(),
        has_new_version: report.generation.is_some() && report.generation != playing_generation(&video),
        reported_text: report.text.filter(|text| *text != present_text),
        video_title: video.title,
        comment_id: report.comment_id,
        comment_author: name_of(app, comment.as_ref().map(|comment| comment.author)).await?,
        comment_text: comment.map(|comment| comment.text),
        reporter: name_of(app, Some(report.reporter)).await?,
        message: report.message,
        created_at: report.created_at,
    }))
}

fn text_of(video: &VideoRecord) -> String {
    format!("{}\n\n{}", video.title, video.description).trim().to_owned()
}

/// `None` for a broadcast, because its recording is no new version.
fn playing_generation(video: &VideoRecord) -> Option<Generation> {
    if video.plays_broadcast() {
        return None;
    }
    video.published.as_ref().map(|published| published.generation)
}

async fn stored_comment(app: &Teaching, id: CommentId) -> Result<Option<CommentRecord>, StoreError> {
    Ok(app.store.get::<CommentRecord>(&CommentRecord::key(id)).await?.map(|comment| comment.value))
}

async fn name_of(app: &Teaching, person: Option<UserId>) -> Result<Option<String>, StoreError> {
    let Some(id) = person else { return Ok(None) };
    Ok(app.accounts.user(id).await?.map(|user| user.display_name))
}
