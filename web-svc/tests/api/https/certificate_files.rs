//! A certificate that another program renews.

use std::fs;

use openssl::{pkcs12::Pkcs12, pkey::PKey, symm::Cipher, x509::X509};
use rcgen::{CertificateParams, KeyPair, date_time_ymd};
use triton_http::server::tls::{CertificateError, ServerCertificate};
use triton_testkit::eventually;

use crate::{
    SETTLE_DEADLINE,
    support::{
        test_app::{TestApp, service_log},
        tls_site::{NAME, public_url, set_up, trusting},
    },
};

/// A self-signed certificate that ends in this year, and its key.
fn pair(name: &str, year: i32) -> (String, String) {
    let (mut params, key) = (CertificateParams::new([name.to_owned()]).unwrap(), KeyPair::generate().unwrap());
    params.not_after = date_time_ymd(year, 1, 1);
    (params.self_signed(&key).unwrap().pem(), key.serialize_pem())
}

fn locked(key: &str) -> String {
    let key = PKey::private_key_from_pem(key.as_bytes()).unwrap();
    String::from_utf8(key.private_key_to_pem_pkcs8_passphrase(Cipher::aes_128_cbc(), b"secret").unwrap()).unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn changed_files_are_used_unless_they_are_bad() {
    let (dir, url) = (tempfile::tempdir().unwrap(), public_url(NAME));
    let [chain, key] = ["chain.pem", "key.pem"].map(|name| dir.path().join(name).to_str().unwrap().to_owned());
    let write = |pair: &(String, String)| fs::write(&chain, &pair.0).and(fs::write(&key, &pair.1)).unwrap();
    let (first, second) = (pair(NAME, 2200), pair(NAME, 2300));
    write(&first);
    let web = TestApp::start(&["--public-url", &url, "--tls-cert", &chain, "--tls-key", &key]).await;
    let admin = set_up(&web.origin, &service_log()).await;
    let is_shown = async |(certificate, _): &(String, String)| {
        trusting(certificate.as_bytes()).build().unwrap().get(format!("{url}/healthz")).send().await.is_ok()
    };
    for (files, cause) in [
        ((second.0.clone(), first.1.clone()), "does not belong"),
        ((second.0.clone(), locked(&second.1)), "key.pem: the private key has a password"),
        (pair("other.test", 2300), "not for the name videos.test"),
        (pair(NAME, 2001), "valid only from"),
    ] {
        write(&files);
        eventually(SETTLE_DEADLINE, || async {
            admin.json("/api/v1/admin/health").await["summary"]["advice"].as_str().unwrap().contains(cause)
        })
        .await;
        assert!(is_shown(&first).await, "{cause}");
    }
    write(&second);
    eventually(SETTLE_DEADLINE, || async {
        admin.json("/api/v1/admin/health").await["certificate"]["problem"].is_null()
    })
    .await;
    assert!(is_shown(&second).await && !is_shown(&first).await);
    assert_eq!(admin.get("/ca.pem").await.0, 404);
}

#[test]
fn files_are_read_as_people_save_them() {
    let ((certificate, key), (issuer, _)) = (pair(NAME, 2200), pair("issuer.test", 2300));
    let (parsed, private) =
        (X509::from_pem(certificate.as_bytes()), PKey::private_key_from_pem(key.as_bytes()).unwrap());
    let windows = |text: &str| format!("\u{feff}{}", text.replace('\n', "\r\n")).into_bytes();
    let both = format!("Bag Attributes\n{key}{issuer}subject=CN = a\n{certificate}").into_bytes();
    for (chain, key) in [
        (windows(&certificate), windows(&key)),
        (both.clone(), both),
        (parsed.unwrap().to_der().unwrap(), private.private_key_to_der().unwrap()),
    ] {
        assert!(ServerCertificate::parse(&chain, &key).unwrap().expires_at.to_string().starts_with("2200-01-01T00:00"));
    }
    let locked = private.private_key_to_pkcs8_passphrase(Cipher::aes_128_cbc(), b"secret").unwrap();
    assert!(matches!(ServerCertificate::parse(certificate.as_bytes(), &locked), Err(CertificateError::LockedKey)));
    assert!(matches!(ServerCertificate::parse(certificate.as_bytes(), b"no key"), Err(CertificateError::NoKey)));
    assert!(matches!(ServerCertificate::parse(key.as_bytes(), key.as_bytes()), Err(CertificateError::NoCertificate)));
}

#[test]
fn pkcs12_file_works_or_the_refusal_has_the_command() {
    let (certificate, key) = pair(NAME, 2200);
    let certificate = X509::from_pem(certificate.as_bytes()).unwrap();
    let key = PKey::private_key_from_pem(key.as_bytes()).unwrap();
    let parse = |password| {
        let file = Pkcs12::builder().cert(&certificate).pkey(&key).build2(password).unwrap().to_der().unwrap();
        ServerCertificate::parse(&file, &file)
    };
    assert_eq!(parse("").unwrap().leaf(), &certificate);
    assert!(parse("secret").unwrap_err().to_string().contains("`openssl pkcs12 "));
}
