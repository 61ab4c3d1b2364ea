//! Unit tests of `operation::https::local_authority`.

use jiff::Timestamp;
use openssl::{
    stack::Stack,
    x509::{X509, X509StoreContext, store::X509StoreBuilder, verify::X509VerifyFlags},
};
use web_svc::operation::https::local_authority::AuthorityRecord;

/// OpenSSL's verdict on a certificate of this authority.
fn verdict(authority: &AuthorityRecord, name: &str) -> &'static str {
    let (chain, _) = authority.issue(name, Timestamp::now()).unwrap();
    let [leaf, intermediate] = X509::stack_from_pem(chain.as_bytes()).unwrap().try_into().unwrap();
    let (mut trusted, mut others) = (X509StoreBuilder::new().unwrap(), Stack::new().unwrap());
    trusted.add_cert(X509::from_pem(authority.root.pem.as_bytes()).unwrap()).unwrap();
    trusted.set_flags(X509VerifyFlags::X509_STRICT).unwrap();
    others.push(intermediate).unwrap();
    let (trusted, mut context) = (trusted.build(), X509StoreContext::new().unwrap());
    context.init(&trusted, &leaf, &others, |check| check.verify_cert().map(|_| check.error())).unwrap().error_string()
}

#[test]
fn authority_can_sign_only_for_its_own_site() {
    let sites = ["videos.test", "media", "192.168.1.5", "fd00::5"];
    for site in sites {
        let authority = AuthorityRecord::create(site, Timestamp::now()).unwrap();
        for name in sites.into_iter().chain(["bank.example", "a.videos.test", "bank.media", "192.168.1.6", "::1"]) {
            let verdict = verdict(&authority, name);
            let expected = if name == site { "ok" } else { "subtree violation" };
            assert!(verdict.ends_with(expected), "{site} signs {name}: {verdict}");
        }
    }
}

#[test]
fn constraints_are_not_critical_because_obs_would_refuse_them() {
    let authority = AuthorityRecord::create("videos.test", Timestamp::now()).unwrap();
    for pem in [authority.root.pem, authority.intermediate_pem] {
        let text = String::from_utf8(X509::from_pem(pem.as_bytes()).unwrap().to_text().unwrap()).unwrap();
        let heading = text.lines().map(str::trim).find(|line| line.contains("Name Constraints"));
        assert_eq!(heading, Some("X509v3 Name Constraints:"));
    }
}
