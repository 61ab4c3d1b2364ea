//! Asks the storage for the files of a video, and commits which of them are lost. Only a clear answer counts: a blob on
//! machines that do not answer is neither lost nor back.

use std::{collections::BTreeSet, time::Duration};

use futures_util::{StreamExt as _, future::ready, stream};
use moka::future::Cache;
use triton_api::{
    BlobKey,
    rest::{backup::BackupFile, storage::BLOB_BYTES_MAX},
};
use triton_records::{BlobSet, Event, VideoRecord};
use triton_ring::RingError;

use super::{CommitError, apply_to};
use crate::library::Library;

const REQUESTS_IN_FLIGHT: usize = 8;
/// S3 keeps a damaged blob, so only a whole read shows if somebody has mended it. That is repeated after this time.
const DAMAGE_KEPT_FOR: Duration = Duration::from_secs(60 * 60);
const DAMAGED_MAX: u64 = 10_000;

/// The blobs that this process has lately found damaged. Cloning is cheap.
#[derive(Clone)]
pub(crate) struct DamagedBlobs(Cache<BlobKey, ()>);

impl Default for DamagedBlobs {
    fn default() -> Self {
        Self(Cache::builder().max_capacity(DAMAGED_MAX).time_to_live(DAMAGE_KEPT_FOR).build())
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Presence {
    Stored,
    Lost,
    Unknown,
}

/// Checks the files that are known as lost, and the blobs that are `doubted`. Returns false if the storage could not tell of some.
pub(crate) async fn check<E: CommitError>(
    app: &Library,
    video: &VideoRecord,
    doubted: &(dyn Fn(&BlobKey) -> bool + Sync),
) -> Result<bool, E> {
    let (mut lost, mut is_certain) = (BTreeSet::new(), true);
    for file in files(app, video).await? {
        let known = lost_blob_of(video, &file);
        let found = match known {
            Some(key) if read(app, key).await != Presence::Stored => Some((key.clone(), Presence::Lost)),
            _ => first_missing(app, file.blobs().filter(|key| known.is_some() || doubted(key)).collect()).await,
        };
        match found {
            Some((key, Presence::Lost)) => drop(lost.insert(key)),
            Some(_) => {
                is_certain = false;
                lost.extend(known.cloned());
            }
            None => {}
        }
    }
    if lost != video.lost_blobs {
        tracing::warn!(video.id = %video.id, lost = ?lost, before = ?video.lost_blobs, "the lost files of a video have changed");
        apply_to::<E>(app, video.id, Event::Checked(lost)).await?;
    }
    Ok(is_certain)
}

/// Checks all files of a video if a blob that it needs cannot be read.
pub(crate) async fn check_after_failed_read<E: CommitError>(app: &Library, key: &BlobKey) -> Result<(), E> {
    let Some((id, set)) = BlobSet::of(key) else { return Ok(()) };
    let video = app.store.video_with_blobs_of(id, &set).await?;
    let Some(video) = video.filter(|video| video.deleted_at.is_none() && video.depends_on(&set)) else { return Ok(()) };
    // Anybody can ask for segments that have never existed.
    let is_news = |file: &BackupFile| lost_blob_of(&video, file).is_none() && file.blobs().any(|own| own == *key);
    if app.store.needed_files(&video, vec![set]).await?.iter().any(is_news) && read(app, key).await == Presence::Lost {
        check::<E>(app, &video, &|_| true).await?;
    }
    Ok(())
}

async fn files(app: &Library, video: &VideoRecord) -> Result<Vec<BackupFile>, triton_metadata::store::StoreError> {
    app.store.needed_files(video, video.blobs().into_iter().filter(|set| video.depends_on(set)).collect()).await
}

fn lost_blob_of<'a>(video: &'a VideoRecord, file: &BackupFile) -> Option<&'a BlobKey> {
    let prefix = file.further.as_ref().map(|further| further.prefix.as_str());
    video
        .lost_blobs
        .iter()
        .find(|key| **key == file.first || prefix.is_some_and(|prefix| key.as_str().starts_with(prefix)))
}

async fn first_missing(app: &Library, keys: Vec<BlobKey>) -> Option<(BlobKey, Presence)> {
    let ask = |key: BlobKey| async move {
        let presence =
            if app.damaged_blobs.0.contains_key(&key) { Presence::Lost } else { presence(app.ring.head(&key).await) };
        (key, presence)
    };
    let answers = stream::iter(keys).map(ask).buffered(REQUESTS_IN_FLIGHT);
    answers.filter(|(_, presence)| ready(*presence != Presence::Stored)).boxed().next().await
}

/// Reads a whole blob, because its head does not show damage.
async fn read(app: &Library, key: &BlobKey) -> Presence {
    if app.damaged_blobs.0.contains_key(key) {
        return Presence::Lost;
    }
    match app.ring.read_all(key, BLOB_BYTES_MAX).await {
        Ok(_) => Presence::Stored,
        Err(error) if error.is_absent() => Presence::Lost,
        // A node sets a damaged copy aside, so the next answer is clear. S3 keeps it.
        Err(_) => match app.ring.read_all(key, BLOB_BYTES_MAX).await {
            Err(RingError::Corrupt { .. }) => {
                app.damaged_blobs.0.insert(key.clone(), ()).await;
                Presence::Lost
            }
            read => presence(read),
        },
    }
}

fn presence<T>(answer: Result<T, RingError>) -> Presence {
    match answer {
        Ok(_) => Presence::Stored,
        Err(error) if error.is_absent() => Presence::Lost,
        Err(_) => Presence::Unknown,
    }
}
