//! Sends the watched share of a video to a platform's gradebook (Assignment and Grade Services).

pub mod column;

use http::StatusCode;
use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use serde_json::json;
use triton_accounts::{launches::Refusal, records::UserRecord};
use triton_api::UserId;
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::Stored,
};
use triton_records::{OutboxRecord, RecordKey};

use self::column::Column;
use super::{refusals, requests::RequestError};
use crate::{
    base::events::attempt::{Attempt, Outcome},
    teaching::{
        Teaching,
        statistics::grades::{ColumnGrade, GradeRecord},
    },
};

pub(super) const RESULTS_SCOPE: &str = "https://purl.imsglobal.org/spec/lti-ags/scope/result.readonly";
pub(super) const SCOPE: &str = "https://purl.imsglobal.org/spec/lti-ags/scope/score";
/// The beginning of the receivers in the outbox. Each platform has its own queue.
pub(crate) const RECEIVER_PREFIX: &str = "gradebook-";
/// A learner who is still watching causes one score after this pause, instead of one for each report.
const PAUSE: SignedDuration = SignedDuration::from_secs(60);
/// These attempts take about a day. A platform that has refused to show a grade for so long gets the score all the same.
const READ_ATTEMPTS_MAX: u32 = 18;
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
pub(crate) fn message(person: UserId, grade: &GradeRecord, now: Timestamp) -> OutboxRecord {
    let key = grade.key(person).to_string();
    let id = blake3::hash(key.as_bytes()).to_hex().chars().take(32).collect();
    let new = OutboxRecord::new(
        &format!("{RECEIVER_PREFIX}{}", grade.platform),
        json!(Payload { person, grade: key, is_late: false }),
        now,
    );
    let pause = if grade.is_finished() { SignedDuration::ZERO } else { PAUSE };
    OutboxRecord { id, not_before: new.created_at + pause, expires_at: new.created_at + TRIED_FOR, ..new }
}

/// The message for a grade from a backup or an export. Its score has the time of the watching, so that the platform keeps a later one.
pub(super) fn late_message(person: UserId, grade: &GradeRecord, now: Timestamp) -> OutboxRecord {
    let payload = json!(Payload { person, grade: grade.key(person).to_string(), is_late: true });
    OutboxRecord { payload, not_before: now, ..message(person, grade, now) }
}

pub(crate) async fn deliver(app: &Teaching, message: &OutboxRecord) -> Result<Attempt, ApiError> {
    let Payload { person, grade, is_late } = Payload::deserialize(&message.payload).map_err(ApiError::internal)?;
    let key = RecordKey::from_stored(grade);
    settle(app, &key).await?;
    let grade = app.store.get::<GradeRecord>(&key).await?.filter(|grade| grade.value.is_owed());
    let Some((Stored { value: mut grade, .. }, user)) = grade.zip(app.accounts.user(person).await?) else {
        return Ok(Outcome::Dropped.into());
    };
    // A score is never lowered, so it has to wait for the length of a broadcast.
    if grade.live.is_some() {
        return Ok(Outcome::Postponed.into());
    }
    let platform = app.accounts.platform(grade.platform).await?;
    let Some((platform, subject)) = platform.zip(user.subject_at(grade.platform)) else {
        return Ok(Outcome::Dropped.into());
    };
    let line_item = grade.line_item.clone();
    let column = Column { app, platform: &platform.value, subject, line_item: &line_item };
    let read = if grade.grading.is_readable { column.read().await } else { Ok(ColumnGrade::Unknown) };
    let present = match read {
        Ok(present) => present,
        Err(error) if error.status().is_some() && message.attempts >= READ_ATTEMPTS_MAX => ColumnGrade::Unknown,
        Err(error) => return Ok(note_failure(app, &user, &grade, &error).await?.into()),
    };
    grade.note(present);
    let percent = grade.percent();
    let raises = grade.raises(present);
    if raises {
        if column.is_of_canvas() {
            // Without this, a score whose answer gets lost would later look like a teacher's grade.
            edit(app, &key, &|stored| {
                stored.note(present);
                stored.offered_percent = percent;
            })
            .await?;
        }
        match column.write(&grade, if is_late { grade.watched_at() } else { app.now() }).await {
            Ok(()) => {}
            Err(error) if is_late && error.status() == Some(StatusCode::CONFLICT) => return Ok(Outcome::Dropped.into()),
            Err(error) => return Ok(note_failure(app, &user, &grade, &error).await?.into()),
        }
    }
    edit(app, &key, &|stored| {
        stored.note(present);
        stored.needs_check = false;
        if raises {
            stored.delivered_percent = stored.delivered_percent.max(percent);
        }
    })
    .await?;
    Ok(Outcome::Delivered.into())
}

/// Stores the share of a broadcast that has ended.
async fn settle(app: &Teaching, key: &RecordKey) -> Result<(), ApiError> {
    decide(&*app.journal, || async {
        let Some(stored) = app.store.get::<GradeRecord>(key).await? else { return Ok(((), None)) };
        let mut grade = stored.value.clone();
        grade.settle(&app.store).await?;
        if grade == stored.value {
            return Ok(((), None));
        }
        Ok::<_, ApiError>(((), Some(Change::new().put(key.clone(), Expect::At(stored.revision), &grade)?)))
    })
    .await
}

/// Changes the latest version of a grade, because reports go on during a delivery.
async fn edit(app: &Teaching, key: &RecordKey, change: &(dyn Fn(&mut GradeRecord) + Sync)) -> Result<(), ApiError> {
    decide(&*app.journal, || async {
        let Some(Stored { mut value, revision }) = app.store.get::<GradeRecord>(key).await? else {
            return Ok(((), None));
        };
        change(&mut value);
        Ok::<_, ApiError>(((), Some(Change::new().put(key.clone(), Expect::At(revision), &value)?)))
    })
    .await
}

async fn note_failure(
    app: &Teaching,
    user: &UserRecord,
    grade: &GradeRecord,
    error: &RequestError,
) -> Result<Outcome, ApiError> {
    tracing::info!(platform = %grade.platform, %error, "a learning platform has not accepted a grade");
    let is_final = matches!(error, RequestError::Status { .. } | RequestError::Address) && !error.may_pass();
    let is_gone = error.status() == Some(StatusCode::NOT_FOUND);
    if is_gone {
        edit(app, &grade.key(user.id), &|stored| stored.is_gone = true).await?;
    }
    let fate = match (is_gone, is_final) {
        (true, _) => "is not sent until the learner opens the link again",
        (false, true) => "is not sent until the learner watches again",
        (false, false) => "waits",
    };
    let course = app.store.collection(grade.collection).await?.map_or_default(|course| course.value.title);
    let video = app.store.video(grade.video).await?.map_or_default(|video| video.value.title);
    let name = &user.display_name;
    let cause = likely_cause(error);
    let detail = format!("The grade of {name} for “{video}” in “{course}” {fate}, because {error}.{cause}");
    refusals::note(app, Some(grade.platform), &Refusal::new("grade", detail)).await;
    Ok(if is_final { Outcome::Dropped } else { Outcome::Failed })
}

/// Moodle gives no reasons.
fn likely_cause(error: &RequestError) -> &'static str {
    match error.status() {
        Some(StatusCode::BAD_REQUEST) => " The person is probably not enrolled as a learner.",
        Some(StatusCode::NOT_FOUND) => " The link or its column is probably deleted.",
        Some(StatusCode::INTERNAL_SERVER_ERROR) => " The grade may be locked in the gradebook.",
        _ => "",
    }
}
