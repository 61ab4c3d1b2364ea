//! Provides the programs and the models that speech jobs and live captions need, and tells the cluster how far this process is.

mod download;
mod error;
mod model_store;
pub mod models;
pub mod preparer;
mod program;
mod published;

use std::sync::{
    Arc,
    atomic::{AtomicBool, Ordering},
};

use tokio::sync::watch;
use triton_media::{PipelineError, speech::Engines};

pub(crate) use self::model_store::is_model_file;
use self::{error::SpeechError, model_store::StoredModel};
pub use self::{
    models::{ModelChoice, ModelChoiceError},
    preparer::Preparer,
};

/// The speech recognition of this process, as jobs see it. It is ready when a [`Preparer`] has made it so. Cloning is
/// cheap.
#[derive(Clone, Default)]
pub struct Speech {
    supply: watch::Sender<Supply>,
    is_wanted: Arc<AtomicBool>,
}

#[derive(Default)]
enum Supply {
    /// Speech recognition is off, or the preparer is still at work.
    #[default]
    Missing,
    Ready(Engines, Vec<StoredModel>, Purpose),
    /// A job has found a problem that the preparer has not seen yet.
    Withdrawn(SpeechError),
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Purpose {
    JobsAndBroadcasts,
    Broadcasts,
}

impl Speech {
    /// Returns true if the program and the model are usable, so that this worker may lease speech jobs.
    pub fn is_ready(&self) -> bool {
        matches!(*self.supply.borrow(), Supply::Ready(.., Purpose::JobsAndBroadcasts))
    }

    /// Returns true if this process can write live captions.
    pub fn is_ready_for_broadcasts(&self) -> bool {
        matches!(*self.supply.borrow(), Supply::Ready(..))
    }

    /// The engines for one piece or one broadcast. Verifies the models first, because damaged weights give wrong words
    /// without any error.
    pub async fn engines(&self) -> Result<Engines, PipelineError> {
        let (engines, models) = match &*self.supply.borrow() {
            Supply::Ready(engines, models, _) => (engines.clone(), models.clone()),
            _ => return Err(PipelineError::Environment("speech recognition is not ready on this machine".to_owned())),
        };
        for model in models {
            if let Err(error) = model.verify().await {
                let detail = error.to_string();
                self.withdraw(error);
                return Err(PipelineError::Environment(detail));
            }
        }
        Ok(engines)
    }

    /// Lets the preparer download the models, although no job waits for them.
    pub fn want(&self) {
        self.is_wanted.store(true, Ordering::Relaxed);
    }

    fn is_wanted(&self) -> bool {
        self.is_wanted.load(Ordering::Relaxed)
    }

    /// Stops speech jobs if the error says that a program cannot run or has refused its model. After a pause, the preparer
    /// checks both again.
    pub fn note_error(&self, error: &PipelineError) {
        if let PipelineError::Environment(detail) = error {
            self.withdraw(SpeechError::Refused(detail.clone()));
        }
    }

    /// Several jobs may find the same problem. Only the first one counts.
    fn withdraw(&self, error: SpeechError) {
        self.supply.send_if_modified(|supply| {
            let is_ready = matches!(supply, Supply::Ready(..));
            if is_ready {
                *supply = Supply::Withdrawn(error);
            }
            is_ready
        });
    }
}
