//! Unit tests of `base::http::etag`.

use axum::extract::FromRequestParts as _;
use triton_api::ProblemType;
use web_svc::base::http::etag::Precondition;

async fn check(header: Option<&str>, tag: u64) -> Result<(), ProblemType> {
    let mut request = http::Request::builder();
    if let Some(header) = header {
        request = request.header(http::header::IF_MATCH, header);
    }
    let (mut parts, ()) = request.body(()).unwrap().into_parts();
    let precondition = Precondition::from_request_parts(&mut parts, &()).await.map_err(|error| error.kind())?;
    precondition.check(&format!("\"{tag}\"")).map_err(|error| error.kind())
}

#[tokio::test]
async fn change_requires_a_matching_etag() {
    for good in [None, Some("*"), Some("\"7\""), Some("\"3\", \"7\"")] {
        assert_eq!(check(good, 7).await, Ok(()), "{good:?}");
    }
    // A weak tag only means "equivalent", which is not enough for overwriting something.
    for other in ["\"6\"", "W/\"7\"", "\"77\", \"0\""] {
        assert_eq!(check(Some(other), 7).await, Err(ProblemType::PreconditionFailed), "{other}");
    }
    for malformed in ["7", "", "\"7"] {
        assert_eq!(check(Some(malformed), 7).await, Err(ProblemType::PreconditionFailed), "{malformed}");
    }
}
