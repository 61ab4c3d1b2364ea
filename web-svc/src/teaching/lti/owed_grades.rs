//! Queues the grades that a restore or a move has brought along undelivered. Neither has the outbox.
//!
//! This waits for the first launch of each platform, so that a trial copy sends nothing.

use serde::de::IgnoredAny;
use serde_json::json;
use triton_api::PlatformId;
use triton_http::ApiError;
use triton_metadata::journal::{Change, Expect, JournalError};
use triton_records::RecordKey;

use super::scores;
use crate::teaching::{Teaching, statistics::grades::GradeRecord};

const GRADES_PER_READ: u32 = 500;

/// Searches in the background, unless this installation has done so for the platform.
pub(crate) fn queue_once(app: &Teaching, platform: PlatformId) {
    let app = app.clone();
    app.tasks.clone().spawn(async move {
        // A whole class may launch at once.
        let _one_at_a_time = app.lti.0.grade_search.lock().await;
        if let Some(Err(error)) = app.shutdown.run_until_cancelled(Box::pin(search(&app, platform))).await {
            tracing::warn!(?error, "cannot look for undelivered grades; the next launch tries again");
        }
    });
}

async fn search(app: &Teaching, platform: PlatformId) -> Result<(), ApiError> {
    let done = RecordKey::grades_queued(platform);
    if app.store.get::<IgnoredAny>(&done).await?.is_some() || app.store.is_receiving_records().await? {
        return Ok(());
    }
    let mut first = String::new();
    loop {
        let grades = app.store.list_from::<GradeRecord>(RecordKey::GRADES_PREFIX, &first, GRADES_PER_READ).await?;
        let Some((last, _)) = grades.last() else { break };
        first = format!("{} ", last.as_str().trim_start_matches(RecordKey::GRADES_PREFIX));
        for (key, grade) in grades.iter().filter(|(_, one)| one.value.platform == platform && one.value.is_owed()) {
            let Some(person) = key.as_str().split('/').nth(1).and_then(|id| id.parse().ok()) else { continue };
            let message = scores::late_message(person, &grade.value, app.now());
            match app.journal.commit(Change::new().put(message.key(), Expect::Absent, &message)?).await {
                // A message is waiting already.
                Ok(_) | Err(JournalError::Conflict { .. }) => {}
                Err(error) => return Err(error.into()),
            }
        }
    }
    app.journal.commit(Change::new().put(done, Expect::Anything, &json!({"v": 1}))?).await?;
    Ok(())
}
