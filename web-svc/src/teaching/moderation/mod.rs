//! Reports about videos and comments. A report hides nothing: an administrator decides, and then settles it.

pub(crate) mod routes;

use jiff::SignedDuration;
use triton_accounts::Identity;
use triton_api::{
    ProblemType, ReportId, UserId,
    rest::taking_part::{ContentReport, MESSAGE_CHARS_MAX, NewContentReport},
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{CHANGE_OPS_MAX, Change, Expect},
    store::StoreError,
};
use triton_records::{CommentRecord, NoticeEntry, NoticeKind, Recipient, ReportRecord, VideoRecord};

use crate::{
    library::site,
    teaching::{Teaching, comments},
};

const OPEN_MAX: u32 = 1_000;
const OPEN_PER_PERSON_MAX: usize = 20;
/// Nobody needs the name of a reporter for longer.
const KEPT_FOR: SignedDuration = SignedDuration::from_hours(90 * 24);

/// The reports that wait for an administrator, the oldest first.
pub(crate) async fn open_reports(app: &Teaching) -> Result<Vec<ReportRecord>, StoreError> {
    // Several web services can exceed the limit together.
    let stored = app.store.list::<ReportRecord>("report/", 2 * OPEN_MAX).await?;
    let mut reports: Vec<ReportRecord> = stored.into_iter().map(|(_, report)| report.value).collect();
    reports.retain(|report| report.expires_at > app.now());
    reports.sort_by_key(|report| report.created_at);
    Ok(reports)
}

/// A second report of the same person about the same thing changes nothing.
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
    if let Some(id) = new.comment
        && comments::readable_text(app, caller, video, None, id).await?.is_none()
    {
        return Err(ApiError::not_found(format!("There is no comment {id}.")));
    }
    let now = app.now();
    let record = ReportRecord {
        v: 1,
        id: ReportId::generate(),
        reporter,
        video_id: video.id,
        comment_id: new.comment,
        message: new.message.trim().to_owned(),
        created_at: now,
        expires_at: now + KEPT_FOR,
    };
    let open = open_reports(app).await?;
    let own: Vec<&ReportRecord> = open.iter().filter(|report| report.reporter == reporter).collect();
    if own.iter().any(|report| is_same_subject(report, &record)) {
        return Ok(());
    }
    if own.len() >= OPEN_PER_PERSON_MAX || open.len() >= OPEN_MAX as usize {
        let detail = "Too many reports are waiting. Try again when an administrator has looked at them.";
        return Err(ApiError::new(ProblemType::Conflict, detail));
    }
    let notice = NoticeEntry::new(NoticeKind::Report, [Recipient::Administrators], now);
    let change = Change::new().put(record.key(), Expect::Anything, &record)?.with_notices(vec![notice], now)?;
    Ok(app.journal.commit(change).await.map(drop)?)
}

/// Deletes a report, and all others about the same video or comment.
async fn settle(app: &Teaching, id: ReportId) -> Result<(), ApiError> {
    let mut reports = open_reports(app).await?;
    let settled = reports.iter().find(|report| report.id == id).cloned();
    let settled =
        settled.ok_or_else(|| ApiError::not_found("There is no such report. Somebody may have settled it."))?;
    reports.retain(|report| is_same_subject(report, &settled));
    for reports in reports.chunks(CHANGE_OPS_MAX) {
        let change = reports.iter().fold(Change::new(), |change, report| change.delete(report.key(), Expect::Anything));
        app.journal.commit(change).await?;
    }
    Ok(())
}

fn is_same_subject(one: &ReportRecord, other: &ReportRecord) -> bool {
    one.video_id == other.video_id && one.comment_id == other.comment_id
}

async fn view(app: &Teaching, report: ReportRecord) -> Result<ContentReport, ApiError> {
    let video = app.store.video(report.video_id).await?.map(|video| video.value);
    let comment = match report.comment_id {
        Some(id) => app.store.get::<CommentRecord>(&CommentRecord::key(id)).await?.map(|comment| comment.value),
        None => None,
    };
    Ok(ContentReport {
        id: report.id,
        video_id: report.video_id,
        video_title: video.filter(|video| video.deleted_at.is_none()).map(|video| video.title),
        comment_id: report.comment_id,
        comment_author: name_of(app, comment.as_ref().map(|comment| comment.author)).await?,
        comment_text: comment.map(|comment| comment.text).filter(|text| !text.is_empty()),
        reporter: name_of(app, Some(report.reporter)).await?,
        message: report.message,
        created_at: report.created_at,
    })
}

async fn name_of(app: &Teaching, person: Option<UserId>) -> Result<Option<String>, StoreError> {
    let Some(id) = person else { return Ok(None) };
    Ok(app.accounts.user(id).await?.map(|user| user.display_name))
}
