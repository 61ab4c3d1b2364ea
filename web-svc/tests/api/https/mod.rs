//! HTTPS with a local authority and with files. `system::https` has ACME.

mod certificate_files;
mod local_authority;
mod plain_requests;

use crate::support::{
    callers::Caller,
    test_app::{TestApp, service_log},
    tls_site::{NAME, public_url, set_up},
};

/// An installation with a local authority.
struct LocalSite {
    web: TestApp,
    admin: Caller,
    url: String,
    authority: String,
}

impl LocalSite {
    async fn start(arguments: &[&str]) -> Self {
        let url = public_url(NAME);
        let web =
            TestApp::start(&[&["--transcode-slots=0", "--tls=local", "--public-url", &url], arguments].concat()).await;
        let admin = set_up(&web.origin, &service_log()).await;
        Self { authority: web.text("/ca.pem").await, web, admin, url }
    }
}
