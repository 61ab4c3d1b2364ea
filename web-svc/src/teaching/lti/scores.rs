//! Sends the watched share of a video to a platform's gradebook (Assignment and Grade Services).

use http::{Method, StatusCode, header};
use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use serde_json::json;
use triton_accounts::launches::{PlatformRecord, Refusal};
use triton_api::{UserId, clock, rest::statistics::FINISHED_PERCENT};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, JournalError, RecordKey},
    records::OutboxRecord,
    store::Stored,
};

use super::{
    refusals,
    requests::{RequestError, SHORT_ANSWER_BYTES_MAX, request, send_with_token},
};
use crate::{
    app::App,
    base::events::attempt::{Attempt, Outcome},
    teaching::statistics::grades::GradeRecord,
};

pub(super) const SCOPE: &str = "https://purl.imsglobal.org/spec/lti-ags/scope/score";
/// The beginning of the receivers in the outbox. Each platform has its own queue.
pub(crate) const RECEIVER_PREFIX: &str = "gradebook-";
/// A learner who is still watching causes one score after this pause, instead of one for each report.
const PAUSE: SignedDuration = SignedDuration::from_secs(60);
/// A grade should outlast a weekend on which the platform is down.
const TRIED_FOR: SignedDuration = SignedDuration::from_hours(7 * 24);

#[derive(Serialize, Deserialize)]
struct Payload {
    person: UserId,
    /// The key of the grade. Its share is read at the delivery, so an old message never lowers a score.
    grade: String,
    /// True if the platform may have got a later score from another installation.
    #[serde(default)]
    is_late: bool,
}

/// The message that sends a grade. It replaces the one that still waits.
pub(crate) fn message(person: UserId, grade: &GradeRecord) -> OutboxRecord {
    let key = grade.key(person).to_string();
    let id = blake3::hash(key.as_bytes()).to_hex().chars().take(32).collect();
    let new = OutboxRecord::new(
        &format!("{RECEIVER_PREFIX}{}", grade.platform),
        json!(Payload { person, grade: key, is_late: false }),
    );
    let pause = if grade.percent() < FINISHED_PERCENT { PAUSE } else { SignedDuration::ZERO };
    OutboxRecord { id, not_before: new.created_at + pause, expires_at: new.created_at + TRIED_FOR, ..new }
}

/// The message for a grade from a backup or an export. Its score has the time of the watching, so that the platform keeps a later one.
pub(super) fn late_message(person: UserId, grade: &GradeRecord) -> OutboxRecord {
    let payload = json!(Payload { person, grade: grade.key(person).to_string(), is_late: true });
    OutboxRecord { payload, not_before: clock::now(), ..message(person, grade) }
}

pub(crate) async fn deliver(app: &App, message: &OutboxRecord) -> Result<Attempt, ApiError> {
    let Payload { person, grade, is_late } = Payload::deserialize(&message.payload).map_err(ApiError::internal)?;
    let key = RecordKey::from_stored(grade);
    let grade = app.store.get::<GradeRecord>(&key).await?.filter(|grade| grade.value.is_owed());
    let Some((Stored { value: mut grade, revision }, user)) = grade.zip(app.accounts.user(person).await?) else {
        return Ok(Outcome::Dropped.into());
    };
    let platform = app.accounts.platform(grade.platform).await?;
    let Some((platform, subject)) = platform.zip(user.subject_at(grade.platform)) else {
        return Ok(Outcome::Dropped.into());
    };
    let time = if is_late { grade.watched_at() } else { clock::now() };
    match post(app, &platform.value, subject, &grade, time).await {
        Ok(()) => {}
        Err(RequestError::Status { status: StatusCode::CONFLICT, .. }) if is_late => return Ok(Outcome::Dropped.into()),
        Err(error) => return Ok(note_failure(app, &grade, &error).await?.into()),
    }
    grade.delivered_percent = grade.percent();
    match app.journal.commit(Change::new().put(key, Expect::At(revision), &grade)?).await {
        // A later report has brought its own message.
        Ok(_) | Err(JournalError::Conflict { .. }) => Ok(Outcome::Delivered.into()),
        Err(error) => Err(error.into()),
    }
}

async fn note_failure(app: &App, grade: &GradeRecord, error: &RequestError) -> Result<Outcome, ApiError> {
    use StatusCode as Status;
    // Moodle answers 409 to a second score within a second, and Canvas 403 to too many requests.
    const PASSING: [Status; 5] =
        [Status::UNAUTHORIZED, Status::FORBIDDEN, Status::REQUEST_TIMEOUT, Status::CONFLICT, Status::TOO_MANY_REQUESTS];
    let is_final = match error {
        RequestError::Status { status, .. } => status.is_client_error() && !PASSING.contains(status),
        other => matches!(other, RequestError::Address),
    };
    let course = app.store.collection(grade.collection).await?.map(|course| course.value.title).unwrap_or_default();
    let fate = if is_final { "is not sent until the learner watches again" } else { "waits" };
    let refusal = Refusal::new("grade", format!("A grade in “{course}” {fate}, because {error}."));
    refusals::note(app, Some(grade.platform), &refusal).await;
    Ok(if is_final { Outcome::Dropped } else { Outcome::Failed })
}

async fn post(
    app: &App,
    platform: &PlatformRecord,
    subject: &str,
    grade: &GradeRecord,
    time: Timestamp,
) -> Result<(), RequestError> {
    let mut url = platform.address(&grade.line_item).ok_or(RequestError::Address)?;
    // Moodle's addresses have a query, which has to stay at the end.
    url.path_segments_mut().map_err(|()| RequestError::Address)?.pop_if_empty().push("scores");
    let score = json!({
        "userId": subject,
        "timestamp": format!("{time:.3}"),
        "scoreGiven": grade.percent(),
        "scoreMaximum": 100,
        "activityProgress": if grade.percent() >= FINISHED_PERCENT { "Completed" } else { "InProgress" },
        "gradingProgress": "FullyGraded",
    });
    let post =
        request(app, Method::POST, url).await?.header(header::CONTENT_TYPE, "application/vnd.ims.lis.v1.score+json");
    send_with_token(app, (platform, SCOPE), post.body(score.to_string()), SHORT_ANSWER_BYTES_MAX).await.map(drop)
}
