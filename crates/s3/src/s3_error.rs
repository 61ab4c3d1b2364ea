//! Reduces an error of the library to the few words that help an operator.

use std::{error::Error, fmt, iter, time::Duration};

use object_store::client::HttpError;

/// A proxy may answer with a whole page.
const TEXT_CHARS_MAX: usize = 300;
/// Shorter keys are not secret, and would match ordinary words.
const SECRET_BYTES_MIN: usize = 8;

/// A request to an S3 server failed. The text contains no keys.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct S3Error {
    /// The HTTP status, if the server has answered.
    pub status: Option<u16>,
    /// The code in the answer, such as `NoSuchBucket`, or an empty text.
    pub code: String,
    text: String,
    kind: Kind,
    /// True if the text names a proxy that may be the cause.
    names_proxy: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Kind {
    Timeout,
    Connection,
    Other,
}

impl S3Error {
    /// An error without an answer of the server.
    pub fn new(text: impl Into<String>) -> Self {
        Self { status: None, code: String::new(), text: text.into(), kind: Kind::Other, names_proxy: false }
    }

    /// The server has not answered in time.
    pub fn timeout(waited: Duration) -> Self {
        Self { kind: Kind::Timeout, ..Self::new(format!("no answer within {} seconds", waited.as_secs())) }
    }

    /// The library keeps the status and the answer private, so they are read from its innermost message.
    pub(crate) fn of<'a>(error: &(dyn Error + 'static), secrets: impl Iterator<Item = &'a str>) -> Self {
        if let Some(explained) = error.downcast_ref::<Self>() {
            return explained.clone();
        }
        let chain = || iter::successors(Some(error), |error| (*error).source());
        let kind = if chain().any(<dyn Error>::is::<HttpError>) { Kind::Connection } else { Kind::Other };
        let cause = chain().last().unwrap_or(error).to_string();
        let secrets = secrets.filter(|secret| secret.len() >= SECRET_BYTES_MIN);
        let cause = secrets.fold(cause, |cause, secret| cause.replace(secret, "[key]"));
        let answer = cause.split_once("status code: ").map(|(_, answer)| answer);
        let status = answer.and_then(|answer| answer.get(..3)?.parse().ok());
        let status_line = answer.and_then(|answer| answer.split(':').next());
        // The other elements of the document may contain the signature.
        let text = element(&cause, "Message").filter(|text| !text.is_empty()).or(status_line).unwrap_or(&cause);
        let text = text.trim_end_matches('.').chars().filter(|c| !c.is_control()).take(TEXT_CHARS_MAX).collect();
        Self { status, code: element(&cause, "Code").unwrap_or_default().to_owned(), text, kind, names_proxy: false }
    }

    /// Names the proxy of the request, unless the answer clearly comes from the S3 server.
    pub(crate) fn through(self, proxy: Option<&str>) -> Self {
        let is_suspect = self.code.is_empty() && (self.is_transient() || matches!(self.status, Some(403 | 407)));
        let Some(proxy) = proxy.filter(|_| is_suspect && !self.names_proxy) else { return self };
        Self { text: format!("{}, through the proxy {proxy}", self.text), names_proxy: true, ..self }
    }

    /// Returns true if the same request may succeed a little later.
    pub fn is_transient(&self) -> bool {
        self.kind != Kind::Other || matches!(self.status, Some(408 | 429 | 500 | 502..)) && !self.is_full()
    }

    /// Returns true if the time limit of the caller has ended the request.
    pub fn is_timeout(&self) -> bool {
        self.kind == Kind::Timeout
    }

    /// Returns true if the server has no space left, or if a quota is used up.
    pub fn is_full(&self) -> bool {
        let words = format!("{} {}", self.code, self.text).to_lowercase();
        self.status == Some(507) || ["quota", "storagefull", "cap exceeded"].iter().any(|word| words.contains(word))
    }

    /// Returns true if the server or the library has refused the range of a read.
    pub fn is_about_range(&self) -> bool {
        self.status.map_or_else(|| self.text.to_lowercase().contains("range"), |status| status == 416)
    }

    /// Returns true if a conditional write was refused because of another object or another request.
    pub fn is_conflict(&self) -> bool {
        matches!(self.status, Some(304 | 409 | 412))
    }

    /// Returns true if the server does not know a header, or if `AWS_CONDITIONAL_PUT=disabled` forbids it.
    pub fn is_unsupported(&self) -> bool {
        self.status.map_or_else(|| self.text.contains("conditional put"), |status| matches!(status, 400 | 501))
    }

    /// The next step for the operator, without a full stop.
    pub fn advice(&self) -> &'static str {
        let text = self.text.to_lowercase();
        match (self.status, self.code.as_str()) {
            _ if self.is_full() => "Free some space, or raise the quota of the bucket",
            _ if self.names_proxy => {
                "Check the proxy in HTTPS_PROXY, HTTP_PROXY or ALL_PROXY, or add the S3 server to NO_PROXY"
            }
            (Some(400), _) if ["content-md5", "x-amz-checksum"].iter().any(|name| text.contains(name)) => {
                "Set AWS_CHECKSUM_ALGORITHM=sha256, because buckets with Object Lock demand a checksum"
            }
            (_, "NoSuchBucket") | (Some(404), _) => "Create the bucket, or check its name and AWS_ENDPOINT_URL",
            (_, "InvalidAccessKeyId" | "SignatureDoesNotMatch" | "ExpiredToken" | "InvalidToken") => {
                "Check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
            }
            (_, "RequestTimeTooSkewed") => "Set the clock of this machine",
            (_, "AuthorizationHeaderMalformed" | "PermanentRedirect") => "Check AWS_REGION",
            (Some(401 | 403), _) => {
                "The keys need the rights to put, get, list and delete objects there, and the bucket must exist"
            }
            (Some(429 | 500..), _) => "Check the S3 server, or try again later",
            _ => "Check AWS_ENDPOINT_URL and AWS_REGION, and that the S3 server runs",
        }
    }
}

impl fmt::Display for S3Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl Error for S3Error {}

fn element<'a>(document: &'a str, name: &str) -> Option<&'a str> {
    let (_, rest) = document.split_once(&format!("<{name}>"))?;
    rest.split_once('<').map(|(content, _)| content)
}

#[cfg(test)]
mod tests {
    use std::io;

    use proptest::prelude::*;

    use super::*;

    fn of(text: &str) -> S3Error {
        S3Error::of(&io::Error::other(text.to_owned()), ["GK0123456789"].into_iter())
    }

    #[test]
    fn only_the_message_of_an_answer_is_kept_and_it_has_no_key() {
        let error = of("Server returned non-2xx status code: 403 Forbidden: <Error><Code>InvalidAccessKeyId</Code>\
                        <Message>No such key: GK0123456789.</Message><StringToSign>abc</StringToSign></Error>");
        assert_eq!((error.status, error.to_string().as_str()), (Some(403), "No such key: [key]"));
        assert!(error.advice().contains("AWS_ACCESS_KEY_ID"));
        assert_eq!(of("Server returned non-2xx status code: 502 Bad Gateway: <html>").to_string(), "502 Bad Gateway");
        assert!(of("status code: 403 Forbidden: <Code>QuotaExceeded</Code><Message></Message>").is_full());
    }

    #[test]
    fn answer_decides_about_retries_and_advice_behind_a_proxy() {
        for (status, code, message, is_transient, advice) in [
            (503, "SlowDown", "", true, "try again later"),
            (429, "TooManyRequests", "", true, "try again later"),
            (507, "", "", false, "quota"),
            (502, "", "", true, "NO_PROXY"),
            (407, "", "", false, "NO_PROXY"),
            (403, "AccessDenied", "", false, "The keys"),
            (400, "InvalidRequest", "Content-MD5 OR x-amz-checksum- HTTP header is required", false, "=sha256"),
            (400, "MissingContentMD5", "Missing required header for this request: Content-Md5.", false, "=sha256"),
        ] {
            let answer = format!("status code: {status}: <Code>{code}</Code><Message>{message}</Message>");
            let error = of(&answer).through(Some("gate"));
            assert!(error.is_transient() == is_transient && error.advice().contains(advice), "{error:?}");
            assert_eq!(S3Error::of(&error, iter::empty()).through(Some("gate")), error);
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: prop::test_runner::RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn any_answer_becomes_one_short_line(text in "(status code: |<Message>|<Code>|</|GK0123456789|ü|4|:|\n|x{200}){0,9}") {
            let line = of(&text).to_string();
            prop_assert!(line.chars().count() <= TEXT_CHARS_MAX && !line.contains('\n') && !line.contains("GK0"));
        }
    }
}
