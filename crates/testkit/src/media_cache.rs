//! Debian's nginx with `deploy/nginx-cache.conf`.

use std::{fs, time::Duration};

use tempfile::TempDir;

use crate::{Process, Program, free_port};

/// A running cache in front of a web service.
#[derive(Debug)]
pub struct MediaCache {
    /// `http://host:port`.
    pub origin: String,
    pub process: Process,
    _dir: TempDir,
}

impl MediaCache {
    /// Starts a cache for the service at this origin. Each of the `changes` replaces a text of the configuration.
    pub async fn start(service: &str, changes: &[(&str, &str)]) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().to_str().unwrap();
        let address = format!("127.0.0.1:{}", free_port());
        let listen = format!("listen {address}");
        let own = [
            ("127.0.0.1:8080", service.trim_start_matches("http://")),
            ("listen 8081", &listen),
            ("/var/lib/nginx", path),
        ];
        let mut site = include_str!("../../../deploy/nginx-cache.conf").to_owned();
        for (text, replacement) in own.iter().chain(changes) {
            assert!(site.contains(text), "the configuration lacks {text}");
            site = site.replace(text, replacement);
        }
        let temp_paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
            .map(|name| format!("{name}_temp_path {path}/{name};"))
            .concat();
        let config = format!(
            "daemon off; master_process off; pid {path}/pid; error_log stderr; events {{ worker_connections 8192; }}\n\
             http {{ access_log off; {temp_paths}\n{site} }}"
        );
        let file = dir.path().join("nginx.conf");
        fs::write(&file, config).unwrap();
        let mut process = Program::at("nginx", dir.path().join("log")).arg("-c").arg(file).start();
        let origin = format!("http://{address}");
        process.wait_ready(&format!("{origin}/healthz"), Duration::from_secs(30)).await;
        Self { origin, process, _dir: dir }
    }
}
