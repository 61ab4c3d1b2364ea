//! Pebble, the ACME authority for tests, with its DNS server. That one leads every name to 127.0.0.1.

use std::fs;

use serde_json::json;
use triton_testkit::{EtcdCertificates, Process, Program, eventually, free_port};

use crate::{SETTLE_DEADLINE, support::tls_site::trusting};

pub(super) struct Pebble {
    /// The certificate of the authority that it signs with.
    pub(super) root: Vec<u8>,
    /// The arguments with which `web-svc` uses it.
    pub(super) arguments: [String; 3],
    pub(super) origin: String,
    /// The certificates of its website.
    pub(super) files: EtcdCertificates,
    process: Process,
    _dns: Process,
}

impl Pebble {
    /// It asks for the answers to its challenges on `http_port`.
    pub(super) async fn start(http_port: u16, lifetime_seconds: u32) -> Self {
        let files = EtcdCertificates::create();
        let [acme, management, dns, dns_management] = [(); 4].map(|()| format!("127.0.0.1:{}", free_port()));
        let config = json!({"pebble": {
            "listenAddress": acme, "managementListenAddress": management, "httpPort": http_port,
            "certificate": files.file("127.0.0.1.crt"), "privateKey": files.file("127.0.0.1.key"),
            "certificateValidityPeriod": lifetime_seconds,
        }});
        fs::write(files.file("pebble.json"), config.to_string()).unwrap();
        let unused = ["-http01", "", "-https01", "", "-tlsalpn01", "", "-defaultIPv6", ""];
        let server = Program::at("pebble-challtestsrv", files.file("dns.log")).args(unused);
        let server = server.args(["-dns01", &dns, "-management", &dns_management]).start();
        let pebble = Program::at("pebble", files.file("pebble.log")).arg("-config").arg(files.file("pebble.json"));
        let pebble = pebble.args(["-dnsserver", &dns]).env("PEBBLE_VA_NOSLEEP", "1");
        // Every order needs a new proof, and no request is refused by chance.
        let process = pebble.env("PEBBLE_AUTHZREUSE", "0").env("PEBBLE_WFE_NONCEREJECT", "0").start();
        let client = trusting(&fs::read(files.file("ca.crt")).unwrap()).build().unwrap();
        let (directory, root) = (format!("https://{acme}/dir"), format!("https://{management}/roots/0"));
        for url in [&directory, &root] {
            eventually(SETTLE_DEADLINE, || async { client.get(url).send().await.is_ok() }).await;
        }
        let root = client.get(root).send().await.unwrap().bytes().await.unwrap().to_vec();
        let trusted = format!("--acme-ca={}", files.file("ca.crt").display());
        let arguments = ["--tls=acme".to_owned(), format!("--acme-directory={directory}"), trusted];
        Self { root, arguments, origin: format!("https://{acme}"), files, process, _dns: server }
    }

    pub(super) fn orders(&self) -> usize {
        self.process.log().matches("Added order").count()
    }
}
