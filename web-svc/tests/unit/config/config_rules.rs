//! Unit tests of `config`.

use std::num::NonZeroU64;

use clap::Parser as _;
use web_svc::config::{
    Config, Role, divide_cores,
    stores::{Metadata, Storage},
};

#[test]
fn another_job_uses_the_cores_while_one_waits() {
    let shares: Vec<_> = [1, 2, 4, 8, 16].map(|cores| divide_cores(cores, None)).into();
    assert_eq!(shares, [(1, 1), (2, 2), (2, 3), (3, 4), (5, 5)]);
    assert_eq!(
        (divide_cores(2, Some(1)), divide_cores(2, Some(0)), divide_cores(2, Some(4))),
        ((1, 3), (0, 3), (4, 1))
    );
}

#[test]
fn flags_are_parsed_and_errors_name_the_invalid_flag() {
    let config = Config::try_parse_from(["web-svc", "--storage", "http://a:1, http://b:2/"]).unwrap();
    assert!(matches!(config.storage, Storage::Nodes(nodes) if nodes.len() == 2));
    let worker =
        Config::try_parse_from(["web-svc", "worker", "--metadata", "etcd://a:1,b:2", "--transcode-slots", "2"]);
    let worker = worker.unwrap();
    assert_eq!((worker.role.clone(), worker.listen().port(), worker.transcode_slots), (Some(Role::Worker), 0, Some(2)));
    assert!(matches!(worker.metadata(), Metadata::Etcd(_)) && !worker.av1);
    assert!(Config::try_parse_from(["web-svc", "worker", "--av1"]).unwrap().av1);
    for bad in [
        ["--metadata", "etcd://a"],
        ["--storage", "embeded"],
        ["--storage", "s3://bucket/a//b"],
        ["--metadata", "mysql://x"],
        ["--replicas", "0"],
        ["--trusted-proxy", "proxy.example"],
        ["--listen", "8080"],
        ["--speech-model", "bsae"],
        ["--embed-origins", "htps://a.example"],
    ] {
        let error = Config::try_parse_from(["web-svc"].into_iter().chain(bad)).unwrap_err().to_string();
        assert!(error.contains(bad[0]), "{error}");
    }
}

#[test]
fn finished_jobs_stay_for_a_day_unless_the_flag_is_given() {
    for (flag, minutes) in [(None, (60, 1440)), (Some("--pack-after-minutes=60"), (60, 60))] {
        let config = Config::try_parse_from(["web-svc"].into_iter().chain(flag)).unwrap();
        assert_eq!((config.pack_after().as_mins(), config.keep_jobs_for().as_mins()), minutes);
    }
}

#[test]
fn public_url_may_be_empty_but_not_invalid() {
    let parse = |url: &str| Config::try_parse_from(["web-svc", "--public-url", url]).map(|config| config.public_url);
    assert_eq!(Config::try_parse_from(["web-svc"]).unwrap().public_url, None);
    assert_eq!(parse("").unwrap(), None);
    assert_eq!(parse("https://videos.example.com/").unwrap(), "https://videos.example.com".parse().ok());
    assert!(parse("videos.example.com").unwrap_err().to_string().contains("https://videos.example.com"));
}

#[test]
fn embedded_node_gets_the_settings_of_a_separate_one() {
    let flags = ["--reserve-bytes", "5", "--pull-bytes-per-second", "6", "--scrub-bytes-per-second", "0"];
    let config = Config::try_parse_from(["web-svc"].into_iter().chain(flags)).unwrap();
    let node = config.node(None);
    let rates = (node.pull_bytes_per_second.map(NonZeroU64::get), node.scrub_bytes_per_second);
    assert_eq!((node.reserve_bytes, rates), (Some(5), (Some(6), Some(0))));
    assert_eq!((node.cache_bytes, node.listen), (Some(config.node_cache_bytes), config.node_listen));
    assert_eq!((node.dir, node.listen_flag), (config.data_dir.join("node"), "--node-listen"));
}
