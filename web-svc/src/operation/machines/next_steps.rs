//! Finds the state of the steps that follow the setup. It asks no storage node, so the home page can show it.

use jiff::Timestamp;
use triton_api::rest::{
    backup::LastBackup,
    site::{NextSteps, StepState},
};
use triton_metadata::store::StoreError;
use triton_records::RecordKey;

use super::verdicts::BACKUP_DAYS_MAX;
use crate::{messages::mail::trouble::Trouble, operation::Operations};

pub(crate) async fn read(app: &Operations) -> Result<NextSteps, StoreError> {
    let backup = app.store.get::<LastBackup>(&RecordKey::last_backup()).await?;
    let mail_works = app.accounts.sends_mail() && Trouble::shown(&app.store).await?.is_none();
    Ok(NextSteps {
        other_devices: done_if(app.accounts.is_on_network()),
        https: https(app),
        people: done_if(app.store.people_count().await? > 1),
        mail: if app.smtp.is_some() { working_if(mail_works) } else { StepState::ToDo },
        backups: backup.map_or(StepState::ToDo, |backup| working_if(is_safe(&backup.value, app.now()))),
    })
}

fn https(app: &Operations) -> StepState {
    match &app.https {
        Some(https) => working_if(https.status().expires_at.is_some_and(|end| end > app.now())),
        None => done_if(app.public_url.as_ref().is_some_and(|url| url.as_str().starts_with("https:"))),
    }
}

fn is_safe(backup: &LastBackup, now: Timestamp) -> bool {
    let days = u64::try_from(now.duration_since(backup.taken_at).as_hours() / 24).unwrap_or_default();
    days < BACKUP_DAYS_MAX && backup.on_video_disk != Some(true)
}

fn done_if(is_done: bool) -> StepState {
    if is_done { StepState::Done } else { StepState::ToDo }
}

fn working_if(works: bool) -> StepState {
    if works { StepState::Done } else { StepState::NeedsAttention }
}
