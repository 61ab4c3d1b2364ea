//! Commits a change that depends on the current records, and repeats this after a conflict.
//!
//! Edits of videos and people, and most steps of a migration, use this. Other code commits directly:
//!
//! - Job leases and upload claims name the revision that they hold, and handle a conflict themselves.
//! - Background work, such as the reaper and the janitor, leaves a conflict to its next round.
//! - New records only have to be absent.
//! - Watch positions and the deletes of sessions and tokens need no condition, because the last one wins.

use super::{Change, Journal, JournalError};

/// The number of attempts before the caller learns of the conflict.
const ATTEMPTS_MAX: u32 = 8;

/// Reads records, decides what to change, and commits the change. If another writer was faster, begins again.
///
/// `decision` reads the records. It returns the answer, and the change if one is needed. It may run several times, so
/// all of its side effects must be repeatable. Its change must expect the revisions that it has read (`Expect::At`),
/// because otherwise no conflict is noticed.
///
/// # Errors
/// Those of `decision`, and [`JournalError::Conflict`] if other writers were faster every time.
pub async fn decide<T, E, F>(journal: &dyn Journal, decision: impl Fn() -> F) -> Result<T, E>
where
    E: From<JournalError>,
    F: Future<Output = Result<(T, Option<Change>), E>>,
{
    let mut attempt = 1;
    loop {
        let (answer, change) = decision().await?;
        let Some(change) = change else { return Ok(answer) };
        match journal.commit(change).await {
            Ok(_) => return Ok(answer),
            Err(JournalError::Conflict { .. }) if attempt < ATTEMPTS_MAX => attempt += 1,
            Err(error) => return Err(error.into()),
        }
    }
}
