//! Makes the same change to many videos, in few commits.

use triton_api::VideoId;
use triton_records::VideoRecord;

use super::{CHANGE_BYTES_MAX, Change, Journal, JournalError, decide};
use crate::store::Store;

const BATCH_VIDEOS_MAX: usize = 100;
/// A commit is full at this size. Its last record needs the rest of the room.
const BATCH_BYTES_MAX: usize = CHANGE_BYTES_MAX / 4;

/// Applies `edit` to each of these videos that still exists. After a failure, only some have changed, so it must be repeatable.
pub async fn edit_videos(
    store: &Store,
    journal: &dyn Journal,
    mut ids: &[VideoId],
    edit: &(dyn Fn(&mut VideoRecord) + Sync),
) -> Result<(), JournalError> {
    while !ids.is_empty() {
        let done = decide(journal, || next_batch(store, ids, edit)).await?;
        ids = &ids[done..];
    }
    Ok(())
}

/// Also returns the number of videos that the change covers.
async fn next_batch(
    store: &Store,
    ids: &[VideoId],
    edit: &(dyn Fn(&mut VideoRecord) + Sync),
) -> Result<(usize, Option<Change>), JournalError> {
    let mut change = Change::new();
    let mut done = 0;
    for id in ids {
        if change.len_operations() >= BATCH_VIDEOS_MAX || change.len_bytes() >= BATCH_BYTES_MAX {
            break;
        }
        done += 1;
        let Some(before) = store.video(*id).await.map_err(JournalError::Unavailable)? else { continue };
        let mut after = before.value.clone();
        edit(&mut after);
        if after != before.value {
            change = change.put_video(store, &before, &mut after).await?;
        }
    }
    Ok((done, (change.len_operations() > 0).then_some(change)))
}
