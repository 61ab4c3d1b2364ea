//! The state of this layer.

use std::{ops::Deref, sync::Arc};

use tokio::sync::Mutex;

use super::{
    comments::{CommentRates, SharedThreads},
    lti::Lti,
    people::task_marks::HeldMarks,
    statistics::Reports,
};
use crate::{base::state::Shared, ingest::Ingest};

pub type Teaching = Shared<TeachingParts>;

#[derive(Clone)]
pub struct TeachingParts {
    pub(crate) ingest: Ingest,
    /// Adds up the reports of players until they are committed.
    pub(crate) reports: Reports,
    /// Limits how fast people write comments.
    pub(crate) comment_rates: CommentRates,
    /// Caches the discussions that people follow.
    pub(crate) shared_threads: SharedThreads,
    /// Held from counting the reports about videos and comments until a new one is committed.
    pub(crate) new_report: Arc<Mutex<()>>,
    /// Talks to learning platforms.
    pub(crate) lti: Lti,
    /// The marks of the handovers, removals and other tasks that this process runs.
    pub(crate) held_marks: HeldMarks,
}

impl Deref for TeachingParts {
    type Target = Ingest;

    fn deref(&self) -> &Ingest {
        &self.ingest
    }
}
