//! Originals whose video the metadata does not know, as after the restore of an older backup. They stay on the nodes.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use triton_api::VideoId;
use triton_metadata::journal::{Change, Expect};
use triton_records::RecordKey;

use super::OrphanError;
use crate::{Cluster, changes::change_plan::count};

/// The number of ids that a warning names.
const EXAMPLES_MAX: usize = 3;

/// The findings of the last search. They are a record, so that every web service can show them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LostOriginals {
    v: u32,
    videos: u32,
    examples: Vec<VideoId>,
}

impl LostOriginals {
    /// The text for operators.
    pub(crate) fn warning(&self) -> String {
        let examples = self.examples.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
        let videos = match self.videos {
            1 => format!("1 video that the metadata does not know ({examples})"),
            many => format!("{many} videos that the metadata does not know (such as {examples})"),
        };
        format!(
            "The storage keeps the originals of {videos}. Stop web-svc and run `web-svc recover` to get \
             them back as private videos."
        )
    }
}

impl Cluster {
    /// Tells the log, the metrics and the status of the cluster about the originals of these videos.
    pub(super) async fn report_lost_originals(&self, ids: &BTreeSet<VideoId>) -> Result<(), OrphanError> {
        let (videos, examples) = (count(ids.len()), ids.iter().copied().take(EXAMPLES_MAX).collect());
        metrics::gauge!("triton_lost_originals").set(f64::from(videos));
        let found = (videos > 0).then_some(LostOriginals { v: 1, videos, examples });
        if let Some(found) = &found {
            tracing::warn!("{}", found.warning());
        }
        if found != self.records.lost_originals().await? {
            let change = match &found {
                Some(found) => Change::new().put(RecordKey::lost_originals(), Expect::Anything, found)?,
                None => Change::new().delete(RecordKey::lost_originals(), Expect::Anything),
            };
            self.records.journal().commit(change).await?;
        }
        Ok(())
    }
}
