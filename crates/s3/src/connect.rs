//! Builds the client of an S3 server from the `AWS_*` variables.

use std::{env, fmt, sync::Arc, time::Duration};

use hyper_util::client::proxy::matcher::Matcher;
use object_store::{
    BackoffConfig, ClientConfigKey, ClientOptions, ObjectStore, RetryConfig,
    aws::{AmazonS3, AmazonS3Builder, AmazonS3ConfigKey as Key},
    path::Path,
    prefix::PrefixStore,
};
use thiserror::Error;
use url::Url;

use crate::{S3Address, S3Error, virtual_host};

/// The default of 30 seconds is too short for several parts at once on a slow line.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(15 * 60);
/// Some providers expect retries after 5xx. With more of them, a wrong address would take minutes to report.
const RETRIES_MAX: usize = 6;
/// The longest pause between two retries while somebody waits for the answer.
const SHORT_PAUSE_MAX: Duration = Duration::from_millis(500);
/// These retries and pauses add up to about five minutes.
const PATIENT_RETRIES_MAX: usize = 70;
const PATIENT_BACKOFF: BackoffConfig =
    BackoffConfig { init_backoff: Duration::from_secs(1), max_backoff: Duration::from_secs(5), base: 3.0 };
/// The most keys per page that every provider allows.
const PAGE_KEYS: usize = 1000;

/// The server and the keys.
#[derive(Clone)]
pub struct S3Settings {
    variables: Vec<(Key, String)>,
    instance_credentials: bool,
    purpose: Purpose,
    page_keys: usize,
}

/// Decides about retries and time limits.
#[derive(Clone, Copy)]
enum Purpose {
    FirstContact,
    Serving,
    Backups,
}

/// The reasons why the settings are unusable.
#[derive(Debug, Error)]
pub enum ConnectError {
    /// Without keys, the library would ask the metadata address of a cloud, whoever answers there.
    #[error(
        "S3 needs keys: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. To use the role of a machine in a cloud \
         instead, add --instance-credentials (TRITON_S3_INSTANCE_CREDENTIALS=true)"
    )]
    NoKeys,
    /// The endpoint is not a URL.
    #[error("AWS_ENDPOINT_URL: {0} is not an address such as https://s3.example.com")]
    Endpoint(String),
    /// Messages name the endpoint, so it must not be a secret.
    #[error("AWS_ENDPOINT_URL must not contain a name or a password: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")]
    EndpointWithKeys,
    /// The library refuses another variable.
    #[error("Check the AWS_* variables: {0}")]
    Variables(Box<object_store::Error>),
}

/// The client of one prefix. Cloning is cheap.
#[derive(Clone)]
pub struct S3Prefix {
    pub(crate) bucket: AmazonS3,
    pub(crate) address: S3Address,
    pub(crate) page_keys: usize,
    objects: Arc<dyn ObjectStore>,
    settings: Arc<S3Settings>,
    /// The host of the proxy that the environment sets for this server.
    proxy: Option<Arc<str>>,
}

impl S3Settings {
    /// Reads the environment. With `instance_credentials`, missing keys are requested from the cloud.
    pub fn from_env(instance_credentials: bool) -> Self {
        let variables =
            env::vars_os().filter_map(|(name, value)| Some((name.into_string().ok()?, value.into_string().ok()?)));
        Self { instance_credentials, ..Self::from_variables(variables) }
    }

    /// Takes the `AWS_*` variables of a list. Empty ones, as in a file of settings, count as absent.
    pub fn from_variables(variables: impl IntoIterator<Item = (impl AsRef<str>, String)>) -> Self {
        let variables = variables.into_iter().filter_map(|(name, value)| {
            let key = Some(name.as_ref()).filter(|name| name.starts_with("AWS_"))?.to_ascii_lowercase().parse().ok()?;
            Some((key, Some(value.trim()).filter(|value| !value.is_empty())?.to_owned()))
        });
        Self {
            variables: variables.collect(),
            instance_credentials: false,
            purpose: Purpose::FirstContact,
            page_keys: PAGE_KEYS,
        }
    }

    /// Retries quickly, and leaves all time limits to the caller: a viewer may read a response slowly.
    #[must_use]
    pub fn for_serving(self) -> Self {
        Self { purpose: Purpose::Serving, ..self }
    }

    /// Retries for minutes. Try the server with the default settings first, so that a wrong address fails quickly.
    #[must_use]
    pub fn for_backups(self) -> Self {
        Self { purpose: Purpose::Backups, ..self }
    }

    /// Lists fewer keys per request.
    #[must_use]
    pub fn with_page_keys(self, page_keys: usize) -> Self {
        Self { page_keys, ..self }
    }

    /// Completes the endpoint for virtual-hosted requests. Asks the server only if the endpoint does not name the bucket.
    pub async fn locate_bucket(self, address: &S3Address) -> Result<Self, ConnectError> {
        if self.is_virtual_hosted()
            && let Some(endpoint) = self.endpoint()
            && let Some(completed) = virtual_host::with_bucket(&endpoint, &address.bucket)
        {
            let unchanged = self.connect(address)?;
            let mut changed = self.clone();
            changed.variables.push((Key::S3Endpoint, completed));
            if !Box::pin(unchanged.endpoint_is_bucket()).await && Box::pin(changed.connect(address)?.answers()).await {
                return Ok(changed);
            }
        }
        Ok(self)
    }

    /// Creates the client of a prefix. Call [`Self::locate_bucket`] first. Sends no request.
    pub fn connect(&self, address: &S3Address) -> Result<S3Prefix, ConnectError> {
        let builder = self.builder().with_bucket_name(&address.bucket);
        let has = |key| builder.get_config_value(&key).is_some();
        if !(self.instance_credentials || has(Key::AccessKeyId) && has(Key::SecretAccessKey)) {
            return Err(ConnectError::NoKeys);
        }
        let endpoint = match self.endpoint() {
            Some(endpoint) if endpoint.contains('@') => return Err(ConnectError::EndpointWithKeys),
            Some(endpoint) if !is_http(&endpoint) => return Err(ConnectError::Endpoint(endpoint)),
            Some(endpoint) => endpoint,
            None => {
                let region = builder.get_config_value(&Key::Region);
                format!("https://s3.{}.amazonaws.com", region.as_deref().unwrap_or("us-east-1"))
            }
        };
        // `AWS_PROXY_URL` replaces the general variables.
        let proxy = proxy_host(&endpoint).filter(|_| !has(Key::Client(ClientConfigKey::ProxyUrl)));
        let bucket = builder.build().map_err(|error| ConnectError::Variables(Box::new(error)))?;
        let objects = Arc::new(PrefixStore::new(bucket.clone(), address.prefix.clone()));
        let settings = Arc::new(self.clone());
        Ok(S3Prefix { bucket, address: address.clone(), page_keys: self.page_keys, objects, settings, proxy })
    }

    fn endpoint(&self) -> Option<String> {
        let builder = self.builder();
        [Key::S3Endpoint, Key::Endpoint].iter().find_map(|key| builder.get_config_value(key))
    }

    /// Accepts the same words as the library, whose parser is private.
    fn is_virtual_hosted(&self) -> bool {
        let value = self.builder().get_config_value(&Key::VirtualHostedStyleRequest).unwrap_or_default();
        matches!(value.to_ascii_lowercase().as_str(), "1" | "true" | "on" | "yes" | "y")
    }

    /// The variables override the defaults.
    fn builder(&self) -> AmazonS3Builder {
        // Only an endpoint that the operator has named can begin with `http://`.
        let mut options = ClientOptions::new().with_timeout(REQUEST_TIMEOUT).with_allow_http(true);
        let (max_retries, backoff) = match self.purpose {
            Purpose::FirstContact => (RETRIES_MAX, BackoffConfig::default()),
            Purpose::Serving => {
                options = options.with_timeout_disabled();
                (RETRIES_MAX, BackoffConfig { max_backoff: SHORT_PAUSE_MAX, ..BackoffConfig::default() })
            }
            Purpose::Backups => (PATIENT_RETRIES_MAX, PATIENT_BACKOFF),
        };
        let retry = RetryConfig { max_retries, retry_timeout: REQUEST_TIMEOUT, backoff };
        // Not every provider has the request that deletes several objects.
        let defaults =
            AmazonS3Builder::new().with_client_options(options).with_retry(retry).with_disable_bulk_delete(true);
        self.variables.iter().fold(defaults, |builder, (key, value)| builder.with_config(*key, value))
    }
}

impl S3Prefix {
    /// The bucket and the prefix.
    pub fn address(&self) -> &S3Address {
        &self.address
    }

    /// The objects, with paths that are relative to the prefix.
    pub fn objects(&self) -> &Arc<dyn ObjectStore> {
        &self.objects
    }

    /// The same prefix, as a stranger without keys sees it.
    pub(crate) fn without_keys(&self) -> Result<Self, ConnectError> {
        let mut settings = S3Settings::clone(&self.settings);
        settings.variables.push((Key::SkipSignature, "true".to_owned()));
        settings.connect(&self.address)
    }

    /// Describes an error of the library. Some servers repeat the key in their answer, so keys are removed.
    pub fn explain(&self, error: &(dyn std::error::Error + 'static)) -> S3Error {
        let is_secret = |key: &Key| matches!(key, Key::AccessKeyId | Key::SecretAccessKey | Key::Token);
        let secrets = self.settings.variables.iter().filter(|(key, _)| is_secret(key));
        S3Error::of(error, secrets.map(|(_, value)| value.as_str())).through(self.proxy.as_deref())
    }

    /// The path in the bucket of a path below the prefix.
    pub(crate) fn absolute(&self, path: &Path) -> Path {
        self.address.prefix.parts().chain(path.parts()).collect()
    }
}

impl fmt::Debug for S3Prefix {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "S3Prefix({})", self.address)
    }
}

/// Applies the same rules as the HTTP client. The rest of a proxy's address may contain a password.
fn proxy_host(endpoint: &str) -> Option<Arc<str>> {
    let uri = endpoint.parse().ok()?;
    Matcher::from_env().intercept(&uri)?.uri().host().map(Arc::from)
}

fn is_http(url: &str) -> bool {
    Url::parse(url).is_ok_and(|url| matches!(url.scheme(), "http" | "https"))
}
