//! Background work that makes speech recognition ready, and makes it ready again after a failure.

use std::{ops::Range, path::Path, time::Duration};

use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use triton_api::rest::transcription::{SpeechState, SpeechStatus};
use triton_http::{
    background::{BackgroundWork, jittered},
    process_memory,
};
use triton_media::{
    Pipeline,
    speech::{Engine, Engines},
};
use triton_metadata::{membership::Membership, store::Store};

use super::{
    ModelChoice, Purpose, Speech, Supply,
    download::Download,
    error::SpeechError,
    model_store::{ModelStore, PARAKEET_MIB, Source, StoredModel},
    models::{Family, Model},
    program::Program,
    published::Published,
};
use crate::ingest::Ingest;

/// The time between two searches for the program, or for a job that needs the model.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The pause after the first failure. It doubles with each further one.
const FAILURE_PAUSE_MIN: Duration = Duration::from_secs(10);
const FAILURE_PAUSE_MAX: Duration = Duration::from_mins(15);
/// The shortest time between two reports of a download's progress, because each is a write to etcd.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(2);

/// Checks the programs, and fetches the models when the first job or broadcast needs them.
pub struct Preparer {
    speech: Speech,
    store: Store,
    membership: Membership,
    model: Model,
    purpose: Purpose,
    models: ModelStore,
    pipeline: Pipeline,
    whisper: Program,
    parakeet: Program,
    /// The time before the next round, unless speech recognition is ready.
    pause: Duration,
    backoff: Backoff,
    state: SpeechState,
}

impl ModelChoice {
    /// The status with which a process starts, or `None` if speech recognition is off.
    pub fn first_status(&self) -> Option<SpeechStatus> {
        self.for_this_machine().map(|model| status(&model, SpeechState::Idle))
    }

    fn for_this_machine(&self) -> Option<Model> {
        self.model(std::thread::available_parallelism().map_or(1, usize::from), process_memory::limit_bytes())
    }
}

impl Preparer {
    /// The work for `app.speech`, or `None` if speech recognition is off. A model for jobs serves broadcasts, too.
    pub fn new(
        app: &Ingest,
        for_jobs: Option<&ModelChoice>,
        for_broadcasts: &ModelChoice,
        data_dir: &Path,
    ) -> Option<Self> {
        let (model, purpose) = match for_jobs.and_then(ModelChoice::for_this_machine) {
            Some(model) => (model, Purpose::JobsAndBroadcasts),
            None => (for_broadcasts.for_this_machine()?, Purpose::Broadcasts),
        };
        Some(Self {
            model,
            purpose,
            speech: app.speech.clone(),
            store: app.store.clone(),
            membership: app.membership.clone(),
            models: ModelStore::new(data_dir),
            pipeline: app.pipeline.clone(),
            whisper: Program::beside_this_one(Family::Whisper, &app.pipeline),
            parakeet: Program::beside_this_one(Family::Parakeet, &app.pipeline),
            pause: Duration::ZERO,
            backoff: Backoff::default(),
            state: SpeechState::Idle,
        })
    }

    /// Returns the models, or `None` if they can wait until something needs them.
    async fn prepare(&mut self) -> Result<Option<Vec<StoredModel>>, SpeechError> {
        if let Supply::Withdrawn(error) = self.speech.supply.send_replace(Supply::Missing) {
            return Err(error);
        }
        let mut stored = Vec::new();
        let mut missing = Vec::new();
        for (family, model) in self.model.parts().await {
            self.check(family).await?;
            let source = self.models.source_of(family, &model).await?;
            match self.models.find(&source).await {
                Some(found) => stored.push(found),
                None => missing.push(source),
            }
        }
        // A folder is converted at once, so that the operator learns of a mistake before the first upload.
        let download_bytes: u64 = missing.iter().filter_map(|source| source.published).map(Published::bytes).sum();
        if download_bytes > 0 && !self.is_needed().await {
            return Ok(None);
        }
        for model in &stored {
            model.verify().await?;
        }
        let mut done_bytes = 0;
        for source in &missing {
            if let Some(model) = source.published {
                self.download(model, source, done_bytes..download_bytes).await?;
                done_bytes += model.bytes();
            }
            stored.push(self.models.add(source, self.program(source.family)).await?);
        }
        self.models.delete_all_but(&stored).await;
        Ok(Some(stored))
    }

    async fn check(&mut self, family: Family) -> Result<(), SpeechError> {
        match family {
            Family::Whisper => self.whisper.check().await,
            Family::Parakeet if self.pipeline.has_memory_for(PARAKEET_MIB) => self.parakeet.check().await,
            Family::Parakeet => Err(SpeechError::NoMemory(PARAKEET_MIB)),
        }
    }

    fn program(&self, family: Family) -> &Program {
        match family {
            Family::Whisper => &self.whisper,
            Family::Parakeet => &self.parakeet,
        }
    }

    async fn is_needed(&self) -> bool {
        if self.speech.is_wanted() {
            return true;
        }
        if self.purpose == Purpose::Broadcasts {
            return false;
        }
        let result = self.store.has_open_jobs("speech").await;
        result.inspect_err(|error| tracing::warn!(%error, "cannot look for speech jobs")).unwrap_or(false)
    }

    /// `left_bytes` is the part of all downloads that this one and the later ones make up.
    async fn download(
        &self,
        model: &'static Published,
        source: &Source,
        left_bytes: Range<u64>,
    ) -> Result<(), SpeechError> {
        let download = Download::new(model, &source.folder)?;
        let missing_bytes = download.missing_bytes().await;
        self.models.require_space(source, missing_bytes).await?;
        tracing::info!(model = model.name, missing_bytes, "downloading the speech model");
        let announce = |bytes: u64| {
            let percent = u8::try_from((left_bytes.start + bytes) * 100 / left_bytes.end).unwrap_or(100);
            let progress = f32::from(percent) / 100.0;
            self.publish(SpeechStatus { progress, ..status(&self.model, SpeechState::Downloading) });
        };
        // A failure stays on the Machines page until the next attempt brings data.
        if self.state != SpeechState::Failed {
            announce(model.bytes() - missing_bytes);
        }
        let mut announced_at = Instant::now();
        let mut report = |bytes| {
            if announced_at.elapsed() >= PROGRESS_INTERVAL {
                announced_at = Instant::now();
                announce(bytes);
            }
        };
        download.run(&mut report).await
    }

    fn offer(&self, stored: Vec<StoredModel>) {
        let engine = |family| {
            let model = stored.iter().find(|model| model.family == family)?;
            let program = self.program(family).path().to_owned();
            Some(Engine { program, model: model.path.clone(), memory_mib: model.memory_mib() })
        };
        let whisper = engine(Family::Whisper).expect("every setting has a Whisper model");
        let engines = Engines { whisper, parakeet: engine(Family::Parakeet) };
        self.speech.supply.send_replace(Supply::Ready(engines, stored, self.purpose));
        tracing::info!(model = self.model.name(), "speech recognition is ready");
    }

    /// The cluster takes any status as a promise to run speech jobs.
    fn publish(&self, status: SpeechStatus) {
        if self.purpose == Purpose::JobsAndBroadcasts {
            self.membership.set_speech(Some(status));
        }
    }

    fn note_failure(&mut self, error: &SpeechError) {
        if error.state() == SpeechState::Failed {
            self.pause = jittered(self.backoff.next_pause(Instant::now()));
            tracing::warn!(%error, retry_seconds = self.pause.as_secs(), "speech recognition is not ready");
        } else if error.state() != self.state {
            tracing::info!(reason = %error, "this process makes no automatic captions for now");
        }
    }
}

impl BackgroundWork for Preparer {
    const NAME: &'static str = "speech-model";

    async fn wait(&mut self) {
        if self.state == SpeechState::Ready {
            // This cannot fail, because `self` has a sender.
            self.speech.supply.subscribe().wait_for(|supply| !matches!(supply, Supply::Ready(..))).await.ok();
        } else {
            self.store.clock().sleep(self.pause).await;
        }
    }

    async fn work(&mut self, stop: &CancellationToken) {
        self.pause = POLL_INTERVAL;
        let Some(result) = stop.run_until_cancelled(Box::pin(self.prepare())).await else { return };
        let status = match result {
            Ok(None) => status(&self.model, SpeechState::Idle),
            Ok(Some(stored)) => {
                self.offer(stored);
                SpeechStatus { progress: 1.0, ..status(&self.model, SpeechState::Ready) }
            }
            Err(error) => {
                self.note_failure(&error);
                SpeechStatus { detail: Some(error.to_string()), ..status(&self.model, error.state()) }
            }
        };
        self.state = status.state;
        self.publish(status);
    }
}

fn status(model: &Model, state: SpeechState) -> SpeechStatus {
    SpeechStatus { state, model: model.name(), progress: 0.0, detail: None }
}

/// The growing pause between failures. Becoming ready does not reset it, because the next job may fail in the same way.
#[derive(Default)]
pub struct Backoff {
    /// The time of the last failure, and the pause after it.
    last: Option<(Instant, Duration)>,
}

impl Backoff {
    pub fn next_pause(&mut self, now: Instant) -> Duration {
        let recent = self.last.filter(|(failed_at, _)| now - *failed_at < 4 * FAILURE_PAUSE_MAX);
        let pause = recent.map_or(FAILURE_PAUSE_MIN, |(_, pause)| (2 * pause).min(FAILURE_PAUSE_MAX));
        self.last = Some((now, pause));
        pause
    }
}
