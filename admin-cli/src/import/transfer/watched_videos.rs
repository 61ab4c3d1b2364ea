//! Imports the videos of a watched folder that the history does not know yet.

use triton_api::BlobHash;

use super::{Transfer, history::Step};
use crate::{
    connection::Session,
    failure::Failure,
    import::{plan::Plan, report::Report},
};

/// The history is written after this many videos, so that a restart in a large folder loses little work.
const BATCH_VIDEOS_MAX: usize = 100;

/// Imports those of the `ready` videos of the plan that are new or have changed. Returns the refused ones.
pub(in crate::import) async fn run(
    session: &Session,
    plan: &Plan,
    states: &[BlobHash],
    mut ready: Vec<usize>,
    report: &mut Report,
) -> Result<Vec<usize>, Failure> {
    let mut transfer = Transfer::open(session, 0, report).await?;
    let step_of = |index: usize| Step::Watched(states[index]);
    ready.retain(|index| !transfer.history.has(step_of(*index)));
    let mut refused = Vec::new();
    let result = async {
        for batch in ready.chunks(BATCH_VIDEOS_MAX) {
            transfer.bar.set_length(batch.iter().map(|index| plan.videos[*index].file.len_bytes).sum());
            refused.extend(transfer.run(plan, batch).await?);
            for index in batch.iter().filter(|index| !refused.contains(index)) {
                transfer.history.add(step_of(*index), "done")?;
            }
        }
        Ok(())
    };
    let result = result.await;
    transfer.bar.finish_and_clear();
    result.map(|()| refused)
}

/// For each video, a hash of its files and its playlists. The first video of a folder gets its playlist with the second.
pub(in crate::import) fn states_of(plan: &Plan) -> Vec<BlobHash> {
    let mut states = vec![Vec::new(); plan.videos.len()];
    for (video, state) in plan.videos.iter().zip(&mut states) {
        for file in video.files().chain(video.captions.iter().map(|caption| &caption.file)) {
            state.extend(file.location().as_os_str().as_encoded_bytes());
            state.extend(format!("\0{} {:?}\0", file.len_bytes, file.times.modified).as_bytes());
        }
    }
    for playlist in &plan.playlists {
        for index in &playlist.videos {
            states[*index].extend(playlist.key.as_bytes());
        }
    }
    states.iter().map(|state| BlobHash::of(state)).collect()
}
