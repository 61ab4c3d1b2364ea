//! Unit tests of `messages::webhooks::address_rule`. They only calculate, open no connection and resolve no name.

use std::net::SocketAddr;

use url::Url;
use web_svc::messages::webhooks::address_rule::{AddressRule, NotAllowed};

fn assert_hosts(allow: &str, hosts: &str, expected: bool) {
    let rule = AddressRule::parse(allow).unwrap();
    for host in hosts.split_whitespace() {
        let url = Url::parse(&format!("http://{host}/")).unwrap();
        assert_eq!(rule.check_literal(&url).is_ok(), expected, "{host}");
    }
}

#[test]
fn only_public_addresses_pass_in_every_spelling() {
    let ipv4 = "0.0.0.0 10.1.2.3 100.64.0.1 127.0.0.1 169.254.1.1 172.31.255.255 192.168.1.1 198.19.0.1 224.0.0.1 \
                255.255.255.255 2130706433 0x7f.1 0177.0.0.1 127.1";
    let ipv6 = "[::] [::1] [fe80::1] [fd00::1] [fec0::1] [ff02::1] [2001:db8::1] [::ffff:127.0.0.1] [::10.0.0.1] \
                [::ffff:0:10.0.0.1] [64:ff9b::10.0.0.1] [64:ff9b:1::1] [2002:a00:1::] [2001::a00:1]";
    assert_hosts("", &format!("{ipv4} {ipv6}"), false);
    assert_hosts("", "11.0.0.1 100.128.0.1 172.32.0.1 [2a00::1] [::ffff:11.0.0.1] [64:ff9b::11.0.0.1]", true);
}

#[test]
fn flag_adds_only_its_networks() {
    let allow = "10.1.0.0/16, 127.0.0.1,fd00::/8";
    assert_hosts(allow, "10.1.2.3 127.0.0.1 [::ffff:10.1.2.3] [fd12::1] 11.0.0.1", true);
    assert_hosts(allow, "10.2.0.1 127.0.0.2 [::1] [::ffff:10.2.0.1]", false);
    assert_hosts("::/0", "[::ffff:127.0.0.1]", false);
    assert!(AddressRule::parse("10.0.0.0/33").is_err());
}

#[test]
fn name_keeps_only_its_permitted_addresses() {
    let [private, public] = ["10.0.0.1:0", "11.0.0.1:0"].map(|text| text.parse::<SocketAddr>().unwrap());
    assert_eq!(AddressRule::default().filter([private, public].into_iter()), Ok(vec![public]));
    assert_eq!(AddressRule::default().filter([private].into_iter()), Err(NotAllowed(private.ip())));
}
