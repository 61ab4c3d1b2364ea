//! Unit tests of `config::tls_flags`.

use clap::Parser as _;
use web_svc::config::{
    Config,
    tls_flags::{TlsArgsError, TlsSettings},
};

fn settings(flags: &str) -> Result<Option<TlsSettings>, TlsArgsError> {
    Config::try_parse_from(format!("web-svc --listen 0.0.0.0:8080 {flags}").split_whitespace()).unwrap().tls()
}

#[test]
fn ports_follow_the_public_url_unless_they_are_given() {
    for (flags, name, listen, plain) in [
        ("--public-url https://a.test", "a.test", "0.0.0.0:443", Some("0.0.0.0:80")),
        ("--public-url https://[fd00::1]:8443", "fd00::1", "0.0.0.0:8443", None),
        ("--public-url https://a.test --tls-listen [::]:443", "a.test", "[::]:443", None),
    ] {
        let found = settings(&format!("--tls local {flags}")).unwrap().unwrap();
        let plain = plain.map(|plain| plain.parse().unwrap());
        assert_eq!((found.name.as_str(), found.listen, found.plain_listen), (name, listen.parse().unwrap(), plain));
    }
}

#[test]
fn https_needs_a_name_and_one_source() {
    assert_eq!(settings("--public-url https://a.test"), Ok(None));
    assert_eq!(settings("--tls off --tls-listen 0.0.0.0:443"), Ok(None));
    assert_eq!(settings("--tls acme"), Err(TlsArgsError::NoName));
    assert_eq!(settings("--tls acme --public-url http://a.test"), Err(TlsArgsError::NoName));
    assert_eq!(settings("--tls-listen 0.0.0.0:443"), Err(TlsArgsError::NoSource));
    assert_eq!(settings("--tls local --tls-cert a --tls-key b"), Err(TlsArgsError::TwoSources));
}
