//! Unit tests of `config::live_flags`.

use clap::Parser as _;
use web_svc::{
    config::{Config, tls_flags::TlsArgsError},
    library::streams::Ports,
};

const TLS: &str = "--tls local --public-url https://a.test";

fn parse(flags: &str) -> Result<Config, clap::Error> {
    Config::try_parse_from(format!("web-svc {flags}").split_whitespace())
}

fn ports(flags: &str) -> (Option<u16>, Option<u16>, Option<String>) {
    let config = parse(flags).unwrap();
    let Ports { rtmp, rtmps, host } = config.live.ports(config.rtmp().unwrap());
    (rtmp, rtmps, host)
}

#[test]
fn ports_open_only_on_request_and_rtmps_needs_a_certificate() {
    for closed in ["", TLS, "--rtmp-listen=", "--rtmp-listen off", "--rtmp-listen [::]:1935 worker"] {
        assert_eq!(ports(closed), (None, None, None), "{closed}");
    }
    assert_eq!(ports("--rtmp-listen [::]:1935"), (Some(1935), None, None));
    assert_eq!(ports(&format!("{TLS} --rtmp-listen [::]:1935")), (Some(1935), Some(1936), None));
    assert_eq!(ports(&format!("{TLS} --rtmps-listen [::]:444")), (None, Some(444), None));
    assert_eq!(parse("--rtmps-listen [::]:1936").unwrap().rtmp(), Err(TlsArgsError::RtmpsWithoutSource));
}

#[test]
fn encoders_may_use_another_name_and_port() {
    assert_eq!(ports("--rtmp-listen [::]:1 --rtmp-host b.test"), (Some(1), None, Some("b.test".into())));
    assert_eq!(ports("--rtmp-listen [::]:1 --rtmp-host [::1]:2"), (Some(2), None, Some("[::1]".into())));
    for bad in ["rtmp://b.test", "b.test/live", "b.test:port", ":1935"] {
        assert!(parse(&format!("--rtmp-host {bad}")).is_err(), "{bad}");
    }
}
