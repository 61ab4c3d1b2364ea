//! Connects to an S3 server with the `AWS_*` variables.

use std::{env, sync::Arc, time::Duration};

use object_store::{
    ClientOptions, ObjectStore, RetryConfig,
    aws::{AmazonS3Builder, AmazonS3ConfigKey as Key},
    path::Path,
    prefix::PrefixStore,
};

use crate::failure::Failure;

/// The default of 30 seconds is too short for several parts at once on a slow line.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(15 * 60);
/// Some providers expect retries after 5xx. With more of them, a wrong address would take minutes to report.
const RETRIES_MAX: usize = 6;

/// Opens `BUCKET/PREFIX`. Sends no request.
pub(super) fn open(place: &str, instance_credentials: bool) -> Result<Arc<dyn ObjectStore>, Failure> {
    let invalid = || Failure::Usage(format!("s3://{place} is not an address such as s3://bucket/prefix."));
    let (bucket, prefix) = place.split_once('/').unwrap_or((place, ""));
    if bucket.is_empty() || !bucket.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._".contains(&byte)) {
        return Err(invalid());
    }
    let prefix = Path::parse(prefix).map_err(|_| invalid())?;
    let builder = builder().with_bucket_name(bucket);
    let has = |key| builder.get_config_value(&key).is_some();
    // Without keys, the library would ask the metadata address of a cloud, whoever answers there.
    if !(instance_credentials || has(Key::AccessKeyId) && has(Key::SecretAccessKey)) {
        return Err(Failure::Usage(
            "S3 needs keys: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. To use the role of a machine in a cloud \
             instead, add --instance-credentials (TRITON_S3_INSTANCE_CREDENTIALS=true)."
                .to_owned(),
        ));
    }
    let endpoint = [Key::S3Endpoint, Key::Endpoint].iter().find_map(|key| builder.get_config_value(key));
    if let Some(endpoint) = endpoint.filter(|url| !is_http(url)) {
        let advice = "is not an address such as https://s3.example.com";
        return Err(Failure::Usage(format!("AWS_ENDPOINT_URL: {endpoint} {advice}.")));
    }
    let store = builder.build().map_err(|error| Failure::Usage(format!("Check the AWS_* variables: {error}.")))?;
    Ok(Arc::new(PrefixStore::new(store, prefix)))
}

fn is_http(url: &str) -> bool {
    reqwest::Url::parse(url).is_ok_and(|url| matches!(url.scheme(), "http" | "https"))
}

/// The variables override the defaults. Empty ones, as in a file of settings, count as absent.
fn builder() -> AmazonS3Builder {
    // Only an endpoint that the operator has named can begin with `http://`.
    let options = ClientOptions::new().with_timeout(REQUEST_TIMEOUT).with_allow_http(true);
    let retry = RetryConfig { max_retries: RETRIES_MAX, retry_timeout: REQUEST_TIMEOUT, ..RetryConfig::default() };
    // Not every provider has the request that deletes several objects.
    let defaults = AmazonS3Builder::new().with_client_options(options).with_retry(retry).with_disable_bulk_delete(true);
    let settings = env::vars_os().filter_map(|(name, value)| {
        let key = name.to_str().filter(|name| name.starts_with("AWS_"))?.to_ascii_lowercase().parse().ok()?;
        Some((key, value.to_str().map(str::trim).filter(|value| !value.is_empty())?.to_owned()))
    });
    settings.fold(defaults, |builder, (key, value)| builder.with_config(key, value))
}
