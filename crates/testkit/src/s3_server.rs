//! A real S3 server: `SeaweedFS`.

use std::{process::Command, time::Duration};

use tempfile::TempDir;

use crate::{Process, Program, cannot_test, eventually, free_port};

const START_DEADLINE: Duration = Duration::from_secs(120);
const ACCESS_KEY: &str = "test";
const SECRET_KEY: &str = "testtest";

/// A server with one empty bucket. It is killed when this is dropped.
#[derive(Debug)]
pub struct S3Server {
    /// The process, which can be killed, suspended and restarted.
    pub process: Process,
    endpoint: String,
    _dir: TempDir,
}

impl S3Server {
    /// The name of the bucket.
    pub const BUCKET: &str = "bucket";

    /// Returns `None` if `weed` is not installed.
    pub async fn start() -> Option<Self> {
        if Command::new("weed").arg("-h").output().is_err() {
            cannot_test("SeaweedFS is missing: put `weed` on the PATH, or `micromamba` for scripts/install.sh");
            return None;
        }
        let (dir, port) = (tempfile::tempdir().unwrap(), free_port());
        let keys = format!(r#"{{"accessKey": "{ACCESS_KEY}", "secretKey": "{SECRET_KEY}"}}"#);
        let identities =
            format!(r#"{{"identities": [{{"name": "test", "actions": ["Admin"], "credentials": [{keys}]}}]}}"#);
        let path = dir.path().display();
        std::fs::write(dir.path().join("s3.json"), identities).unwrap();
        let ports = [
            "master.port",
            "master.port.grpc",
            "volume.port",
            "volume.port.grpc",
            "filer.port",
            "filer.port.grpc",
            "s3.port.grpc",
        ];
        let process = Program::at("weed", dir.path().join("log"))
            .args([format!("-logdir={path}"), "server".to_owned(), format!("-dir={path}"), format!("-s3.port={port}")])
            .args(["-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", "-s3", "-s3.port.iceberg=0"])
            .args(["-master.volumeSizeLimitMB=256", "-volume.max=32", "-volume.minFreeSpace=0"])
            .args(
                ["s3.config=DIR/s3.json", "s3.localSocket=DIR/s3", "filer.localSocket=DIR/filer"]
                    .map(|option| format!("-{}", option.replace("DIR", &path.to_string()))),
            )
            .args(ports.map(|option| format!("-{option}={}", free_port())))
            .start();
        let server = Self { process, endpoint: format!("http://127.0.0.1:{port}"), _dir: dir };
        // The server answers before it can store anything.
        eventually(START_DEADLINE, || async {
            server.request("PUT", "", b"");
            server.request("PUT", "/ready", &[0; 4096]).is_some()
        })
        .await;
        server.request("DELETE", "/ready", b"").unwrap();
        Some(server)
    }

    /// The `AWS_*` variables for a program that uses the server.
    pub fn variables(&self) -> Vec<(&'static str, String)> {
        let keys = [
            ("AWS_ACCESS_KEY_ID", ACCESS_KEY),
            ("AWS_SECRET_ACCESS_KEY", SECRET_KEY),
            ("AWS_ENDPOINT_URL", &self.endpoint),
        ];
        keys.map(|(name, value)| (name, value.to_owned())).into()
    }

    /// Sends a signed request with curl. `path` follows the name of the bucket. Returns the body if it succeeds.
    pub fn request(&self, method: &str, path: &str, body: &[u8]) -> Option<Vec<u8>> {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, body).unwrap();
        let mut curl = Command::new("curl");
        curl.args(["--silent", "--fail", "--noproxy", "*", "--max-time", "30", "--aws-sigv4", "aws:amz:us-east-1:s3"]);
        curl.args(["--user", &format!("{ACCESS_KEY}:{SECRET_KEY}"), "--request", method]);
        curl.args(["--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD"]);
        if !body.is_empty() {
            curl.arg("--upload-file").arg(file.path());
        }
        let output = curl.arg(format!("{}/{}{path}", self.endpoint, Self::BUCKET)).output().unwrap();
        output.status.success().then_some(output.stdout)
    }
}
