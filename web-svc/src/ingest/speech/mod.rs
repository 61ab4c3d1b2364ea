//! Provides the program and the model that speech jobs need, and tells the cluster how far this process is.

mod download;
mod error;
mod model_store;
mod models;
mod preparer;
mod program;

use tokio::sync::watch;
use triton_media::{PipelineError, speech::Engine};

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
}

#[derive(Default)]
enum Supply {
    /// Speech recognition is off, or the preparer is still at work.
    #[default]
    Missing,
    Ready(Engine, StoredModel),
    /// A job has found a problem that the preparer has not seen yet.
    Withdrawn(SpeechError),
}

impl Speech {
    /// Returns true if the program and the model are usable, so that this worker may lease speech jobs.
    pub fn is_ready(&self) -> bool {
        matches!(*self.supply.borrow(), Supply::Ready(..))
    }

    /// The program and the model for one piece. Verifies the model first, because damaged weights give wrong words
    /// without any error.
    pub async fn engine(&self) -> Result<Engine, PipelineError> {
        let (engine, model) = match &*self.supply.borrow() {
            Supply::Ready(engine, model) => (engine.clone(), model.clone()),
            _ => return Err(PipelineError::Environment("speech recognition is not ready on this machine".to_owned())),
        };
        if let Err(error) = model.verify().await {
            let detail = error.to_string();
            self.withdraw(error);
            return Err(PipelineError::Environment(detail));
        }
        Ok(engine)
    }

    /// Stops speech jobs because the program cannot run or has refused the model. After a pause, the preparer checks
    /// both again.
    pub fn refuse(&self, detail: String) {
        self.withdraw(SpeechError::Refused(detail));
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
