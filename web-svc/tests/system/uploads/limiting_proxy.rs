//! A real nginx that limits the size of requests, and can refuse one chunk of an upload.

use std::{fs, time::Duration};

use tempfile::TempDir;
use triton_testkit::{Process, Program, eventually, free_port};

use crate::READY_DEADLINE;

pub(super) struct LimitingProxy {
    pub(super) origin: String,
    pub(super) process: Process,
    dir: TempDir,
}

impl LimitingProxy {
    /// `rules` are further directives of the server.
    pub(super) async fn start(service: &str, limit: &str, rules: &str) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().display();
        let address = format!("127.0.0.1:{}", free_port());
        let temp_paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
            .map(|name| format!("{name}_temp_path {path}/{name};"))
            .concat();
        let config = format!(
            "daemon off; master_process off; pid {path}/pid; error_log stderr; events {{}}
             http {{
                 {temp_paths}
                 log_format sizes '$args $request_method $status $content_length';
                 access_log {path}/requests sizes;
                 server {{
                     listen {address}; client_max_body_size {limit}; {rules}
                     if (-f {path}/refuse-$http_upload_offset) {{ return 503; }}
                     location / {{ proxy_pass {service}; proxy_http_version 1.1; proxy_set_header Host $http_host; }}
                 }}
             }}"
        );
        let file = dir.path().join("nginx.conf");
        fs::write(&file, config).unwrap();
        let mut process = Program::at("nginx", dir.path().join("log")).arg("-c").arg(file).start();
        let origin = format!("http://{address}");
        process.wait_ready(&format!("{origin}/healthz"), Duration::from_secs(30)).await;
        Self { origin, process, dir }
    }

    /// Starts an upload, and returns it suspended when the server has this many bytes.
    pub(super) async fn suspend_at(&self, offset: usize, upload: Program) -> Process {
        let marker = self.dir.path().join(format!("refuse-{offset}"));
        fs::write(&marker, "").unwrap();
        let process = upload.start();
        eventually(READY_DEADLINE, || async { self.requests().contains("PATCH 503") }).await;
        process.suspend();
        fs::remove_file(marker).unwrap();
        process
    }

    /// The bytes of all chunks that the server has accepted.
    pub(super) fn accepted_bytes(&self) -> usize {
        self.requests().lines().filter_map(|line| line.strip_prefix("- PATCH 204 ")?.parse::<usize>().ok()).sum()
    }

    pub(super) fn requests(&self) -> String {
        fs::read_to_string(self.dir.path().join("requests")).unwrap()
    }
}
