//! The credentials for S3. A local mock stands for both the metadata address of a cloud and S3.

use std::sync::{Arc, Mutex};

use axum::{Router, extract::Request};
use http::StatusCode;
use tokio::net::TcpListener;
use tokio_util::task::AbortOnDropHandle;

use crate::support::backups::{Backups, finish};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn metadata_address_is_asked_only_on_request() {
    let requests = Arc::new(Mutex::new(Vec::new()));
    let seen = Arc::clone(&requests);
    let mock = Router::new().fallback(async move |request: Request| {
        seen.lock().unwrap().push(format!("{} {:?}", request.uri(), request.headers().get("authorization")));
        match request.uri().path() {
            "/latest/api/token" | "/latest/meta-data/iam/security-credentials/" => (StatusCode::OK, "role"),
            "/latest/meta-data/iam/security-credentials/role" => (
                StatusCode::OK,
                r#"{"AccessKeyId": "OFROLE", "SecretAccessKey": "s", "Token": "t", "Expiration": "2099-01-01T00:00:00Z"}"#,
            ),
            _ => (StatusCode::FORBIDDEN, "<Error><Code>AccessDenied</Code><Message>Access Denied.</Message></Error>"),
        }
    });
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = format!("http://{}", listener.local_addr().unwrap());
    let _serving = AbortOnDropHandle::new(tokio::spawn(axum::serve(listener, mock).into_future()));

    let mut backups = Backups::in_directory();
    "s3://bucket/prefix".clone_into(&mut backups.destination);
    // Empty variables hide those of the person who runs the test.
    let empty = [
        "AWS_ACCESS_KEY_ID",
        "AWS_SECRET_ACCESS_KEY",
        "AWS_ROLE_ARN",
        "AWS_ENDPOINT_URL_S3",
        "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
        "AWS_CONTAINER_CREDENTIALS_FULL_URI",
    ];
    backups.variables = empty.map(|name| (name, String::new())).into();
    backups.variables.extend(["AWS_METADATA_ENDPOINT", "AWS_ENDPOINT_URL"].map(|name| (name, address.clone())));
    for command in ["create", "list", "restore"] {
        assert!(finish(backups.start(&address, command), 2).contains("set AWS_ACCESS_KEY_ID"));
    }
    assert_eq!(*requests.lock().unwrap(), Vec::<String>::new());

    let output = finish(backups.start(&address, "list --instance-credentials"), 1);
    assert!(output.contains("Cannot read s3://bucket/prefix: Access Denied."), "{output}");
    let last = requests.lock().unwrap().pop().unwrap();
    assert!(last.starts_with("/bucket/prefix/") && last.contains("Credential=OFROLE/"), "{last}");
}
