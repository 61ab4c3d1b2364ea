//! Provides the certificate for HTTPS, and keeps it current.
//!
//! Private keys are in records of the kind `access`, which no release exports. So all web services share them.

pub mod acme;
pub mod local_authority;
mod name_constraints;
mod own_files;
pub(crate) mod routes;

use std::{
    io,
    path::PathBuf,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use jiff::Timestamp;
use thiserror::Error;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use triton_api::rest::certificate::CertificateStatus;
use triton_http::{
    Clock,
    background::BackgroundWork,
    server::tls::{CertificateError, ServerCertificate, Tls},
};
use triton_metadata::{
    journal::{Journal, JournalError},
    store::{Store, StoreError},
};

pub(crate) use self::local_authority::RootCertificate;
use self::{acme::Acme, local_authority::LocalIssuer, own_files::OwnFiles};
use crate::config::{CertificateSource, TlsSettings};

/// The time between two looks at the files or the records.
const ROUND_INTERVAL: Duration = Duration::from_secs(2);

/// The reasons why there is no new certificate. Administrators read these texts.
#[derive(Debug, Error)]
pub enum HttpsError {
    /// A file cannot be read.
    #[error("cannot read {}: {source}. The user of web-svc needs access to it", path.display())]
    Read { path: PathBuf, source: io::Error },
    /// The content of the files is unusable.
    #[error("cannot use {}: {source}", path.display())]
    File { path: PathBuf, source: CertificateError },
    /// A stored certificate is unusable.
    #[error(transparent)]
    Certificate(#[from] CertificateError),
    /// A certificate cannot be made.
    #[error("cannot create a certificate: {0}")]
    Create(#[from] rcgen::Error),
    /// The client for the authority cannot be made.
    #[error("cannot prepare the connection to the authority: {0}")]
    Client(#[from] reqwest::Error),
    /// An order has failed.
    #[error("{cause} The next attempt is at {} UTC", next_at.strftime("%F %R"))]
    Order { cause: String, next_at: Timestamp },
    /// The records cannot be read.
    #[error("cannot read the certificate: {0}")]
    Store(#[from] StoreError),
    /// The records cannot be changed.
    #[error("cannot save the certificate: {0}")]
    Journal(#[from] JournalError),
}

/// The certificate of this process. Cloning is cheap.
#[derive(Debug, Clone)]
pub(crate) struct Https {
    pub(crate) settings: Arc<TlsSettings>,
    pub(crate) tls: Tls,
    state: Arc<Mutex<State>>,
    clock: Clock,
}

#[derive(Debug, Default)]
struct State {
    begins_at: Option<Timestamp>,
    expires_at: Option<Timestamp>,
    problem: Option<String>,
    root: Option<RootCertificate>,
}

impl Https {
    pub(crate) fn status(&self) -> CertificateStatus {
        let source = match self.settings.source {
            CertificateSource::Acme { .. } => "acme",
            CertificateSource::Local => "local",
            CertificateSource::Files { .. } => "files",
        };
        let state = self.state();
        CertificateStatus {
            name: self.settings.name.clone(),
            source: source.to_owned(),
            begins_at: state.begins_at,
            expires_at: state.expires_at,
            problem: state.problem.clone(),
            authority_fingerprint: state.root.as_ref().map(|root| root.fingerprint.clone()),
        }
    }

    /// The certificate that devices install, with a local authority.
    pub(crate) fn root(&self) -> Option<RootCertificate> {
        self.state().root.clone()
    }

    fn install(&self, certificate: ServerCertificate) {
        let ServerCertificate { begins_at, expires_at, .. } = certificate;
        self.tls.replace(certificate);
        let mut state = self.state();
        state.begins_at = Some(begins_at);
        state.expires_at = Some(expires_at);
        tracing::info!(name = self.settings.name, %expires_at, "HTTPS uses a new certificate");
    }

    fn report(&self, result: Result<(), HttpsError>) {
        let (problem, mut state) = (result.err().map(|error| sentence(&error.to_string())), self.state());
        if let Some(problem) = problem.as_ref().filter(|_| problem != state.problem) {
            tracing::warn!(problem, "there is no new certificate for HTTPS");
        }
        state.problem = problem;
        #[expect(clippy::cast_precision_loss, reason = "gauges are floating-point numbers")]
        let [begin, end] = [state.begins_at, state.expires_at].map(|at| at.map_or(0, Timestamp::as_second) as f64);
        metrics::gauge!("triton_certificate_expiry_timestamp_seconds").set(end);
        metrics::gauge!("triton_certificate_lifetime_seconds").set(end - begin);
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn sentence(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().map(|first| first.to_ascii_uppercase()).into_iter().chain(letters).chain(['.']).collect()
}

/// The task that replaces the certificate in time.
pub(crate) struct Renewer {
    pub(crate) https: Https,
    source: Source,
}

enum Source {
    Acme(Acme),
    Local(LocalIssuer),
    Files(OwnFiles),
}

impl Renewer {
    /// The certificate before the metadata is open: that of the operator's files, or else a self-signed one.
    pub(crate) async fn first_certificate(settings: &TlsSettings, now: Timestamp) -> Result<Tls, HttpsError> {
        Ok(Tls::new(match &settings.source {
            CertificateSource::Files { chain, key } => own_files::certificate(chain, key).await?,
            CertificateSource::Acme { .. } | CertificateSource::Local => {
                local_authority::self_signed(&settings.name, now)?
            }
        }))
    }

    /// Installs the certificate, unless it has to be ordered first. Until then, a self-signed one keeps passwords
    /// encrypted, and lets administrators reach the page.
    ///
    /// # Errors
    /// A file that a flag names is unusable.
    pub(crate) async fn start(
        settings: TlsSettings,
        tls: Tls,
        store: Store,
        journal: Arc<dyn Journal>,
    ) -> Result<Self, HttpsError> {
        let https = Https { settings: Arc::new(settings), tls, state: Arc::default(), clock: store.clock().clone() };
        let mut source = match &https.settings.source {
            CertificateSource::Acme { directory, ca_file } => {
                Source::Acme(Acme::new(directory, ca_file.as_deref(), &https.settings.name, store, journal).await?)
            }
            CertificateSource::Local => Source::Local(LocalIssuer::new(store, journal)),
            CertificateSource::Files { chain, key } => Source::Files(OwnFiles::open(chain, key, &https).await?),
        };
        https.report(source.load(&https).await);
        Ok(Self { https, source })
    }

    async fn round(&mut self) -> Result<(), HttpsError> {
        let ordered = match &self.source {
            Source::Acme(acme) => acme.ask_for_window_if_due().await.and(acme.order_if_due().await),
            Source::Local(_) | Source::Files(_) => Ok(()),
        };
        ordered.and(self.source.load(&self.https).await)
    }
}

impl Source {
    async fn load(&mut self, https: &Https) -> Result<(), HttpsError> {
        match self {
            Self::Acme(acme) => acme.load(https).await,
            Self::Local(issuer) => issuer.load(https).await,
            Self::Files(files) => files.load(https).await,
        }
    }
}

impl BackgroundWork for Renewer {
    const NAME: &'static str = "renew the certificate";

    async fn wait(&mut self) {
        sleep(ROUND_INTERVAL).await;
    }

    async fn work(&mut self, stop: &CancellationToken) {
        if let Some(result) = stop.run_until_cancelled(Box::pin(self.round())).await {
            self.https.report(result);
        }
    }
}
