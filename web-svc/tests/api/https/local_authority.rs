//! The installation's own authority, and requests in HTTP/2.

use std::{fs, process::Command};

use jiff::{SignedDuration, Timestamp};
use openssl::{hash::MessageDigest, x509::X509};
use reqwest::Method;
use serde_json::{Value, json};
use triton_api::secret::{ClusterSecret, SignedScope};
use triton_testkit::{clips, eventually};

use super::LocalSite;
use crate::{
    SETTLE_DEADLINE,
    support::{callers::PASSWORD, test_app::service_log, tls_site::trusting},
};

/// Sends a request in HTTP/2, and returns the status and the body.
fn curl(site: &LocalSite, path: &str, arguments: &[&str]) -> (u16, String) {
    let (dir, host) = (site.web.data_dir(), site.url.trim_start_matches("https://"));
    fs::write(dir.join("ca.pem"), &site.authority).unwrap();
    let mut curl = Command::new("curl");
    curl.args(["--silent", "--noproxy", "*", "--cacert", "ca.pem", "--resolve", &format!("{host}:127.0.0.1")]);
    curl.args(["--cookie", "jar", "--cookie-jar", "jar", "--write-out", "\n%{http_version} %{http_code}"]);
    let output = curl.args(arguments).arg(format!("{}{path}", site.url)).current_dir(dir).output().unwrap();
    let output = String::from_utf8(output.stdout).unwrap();
    let (body, status) = output.rsplit_once("\n2 ").unwrap_or_else(|| panic!("no HTTP/2: {output}"));
    (status.parse().unwrap(), body.to_owned())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn people_sign_in_and_upload_in_http2_and_the_guards_still_apply() {
    let secret = tempfile::NamedTempFile::new().unwrap();
    fs::write(&secret, "0123456789abcdef").unwrap();
    let site = LocalSite::start(&["--cluster-secret-file", secret.path().to_str().unwrap()]).await;
    // Without a length, only the frames tell that there is a body.
    let (group, secret) = (r#"{"name":"7b"}"#, "0123456789abcdef".parse::<ClusterSecret>().unwrap());
    let signature = secret.sign("POST", "/api/v1/groups", &SignedScope::of_content(group.as_bytes()), Timestamp::now());
    let signed = ["-H", &format!("triton-signature: {signature}"), "-H", "content-length:", "--json", group];
    let (status, body) = curl(&site, "/api/v1/groups", &signed);
    assert_eq!(status, 201, "{body}");

    let password = json!({"name": "admin", "password": PASSWORD}).to_string();
    assert_eq!(curl(&site, "/api/v1/session", &["--json", &password]).0, 200);
    let file = format!("file=@{}", clips::clip(&site.web.data_dir(), "clip.mp4", 1, "160x90").display());
    let (status, video) = curl(&site, "/api/v1/videos", &["-F", &file, "-H", &format!("origin: {}", site.url)]);
    assert_eq!(status, 202, "{video}");
    assert_eq!(curl(&site, "/api/v1/videos", &["-F", &file, "-H", "origin: https://other.example"]).0, 403);
    assert_eq!(curl(&site, "/api/v1/videos", &["-H", "host: other.example"]).0, 421);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn authority_lasts_and_renews_the_certificate() {
    let mut site = LocalSite::start(&[]).await;
    let hash = X509::from_pem(site.authority.as_bytes()).unwrap().digest(MessageDigest::sha256()).unwrap();
    let fingerprint = hash.iter().map(|byte| format!("{byte:02X}")).collect::<Vec<_>>().join(":");
    let german = site.admin.request(Method::GET, "/trust").header("accept-language", "sv-SE, de;q=0.8, en;q=0.5");
    let page = german.send().await.unwrap().text().await.unwrap().replace("<wbr>", "");
    for part in [&fingerprint, "<svg", "Zertifikat herunterladen", &site.url] {
        assert!(page.contains(part), "{part}: {page}");
    }

    // A wrong name in between must not replace the authority that devices know.
    site.web.restart_with(&format!("--public-url={}", site.url.replace("videos", "vidoes"))).await;
    assert_ne!(site.web.text("/ca.pem").await, site.authority);
    site.web.restart_with(&format!("--public-url={}", site.url)).await;
    let client = trusting(site.authority.as_bytes()).build().unwrap();
    assert_eq!(client.get(format!("{}/readyz", site.url)).send().await.unwrap().status(), 200);

    site.web.pass_hours(24 * 61);
    let admin = site.admin.sign_in("admin").await;
    eventually(SETTLE_DEADLINE, || async {
        let certificate: Value = admin.json("/api/v1/admin/health").await["certificate"].take();
        assert_eq!(certificate["authority_fingerprint"], fingerprint.as_str());
        let end: Timestamp = certificate["expires_at"].as_str().unwrap().parse().unwrap();
        end.duration_since(site.web.now()) > SignedDuration::from_hours(24 * 80)
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_an_encrypted_backup_gets_a_private_key() {
    let site = LocalSite::start(&["--log=debug"]).await;
    let text = async |path: &str| {
        let (status, body) = site.admin.get(&format!("/api/v1/admin/{path}")).await;
        assert_eq!(status, 200, "{path}");
        String::from_utf8(body).unwrap()
    };
    let with_keys = text("backups/records?keys=true").await;
    assert_eq!((with_keys.matches("BEGIN PRIVATE KEY").count(), with_keys.matches("\"access/").count()), (1, 1));
    for other in [text("backups/records").await, text("metadata?people=true&positions=true").await, service_log()] {
        assert!(!other.contains("PRIVATE KEY"), "{other}");
    }
}
