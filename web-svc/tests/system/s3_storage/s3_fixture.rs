//! An S3 server, and the programs that use it.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::atomic::{AtomicU32, Ordering},
    time::Duration,
};

use tempfile::TempDir;
use triton_api::VideoId;
use triton_testkit::{Program, S3Server, WebService, clips, eventually};

use crate::READY_DEADLINE;

pub(crate) struct Fixture {
    pub(crate) s3: S3Server,
    pub(crate) dir: TempDir,
    commands: AtomicU32,
}

/// An uploaded file.
pub(crate) type Original = (VideoId, PathBuf);

impl Fixture {
    pub(crate) async fn start() -> Option<Self> {
        Some(Self { s3: S3Server::start().await?, dir: tempfile::tempdir().unwrap(), commands: AtomicU32::new(0) })
    }

    pub(crate) fn endpoint(&self) -> String {
        self.s3.variables().into_iter().find(|(name, _)| *name == "AWS_ENDPOINT_URL").unwrap().1
    }

    pub(crate) fn with_keys(&self, program: Program) -> Program {
        self.s3.variables().into_iter().fold(program, |program, (name, value)| program.env(name, value))
    }

    pub(crate) async fn web(&self, storage: &str, args: &[&str]) -> WebService {
        WebService::start_with(&[&["--storage", storage], args].concat(), |program| self.with_keys(program)).await
    }

    /// Continues a stopped installation with another storage. `former` must live on, because it has the directory.
    pub(crate) async fn web_after(&self, former: &WebService, storage: &str, args: &[&str]) -> WebService {
        let catalog = format!("sqlite:{}", former.data_dir().join("catalog.db").display());
        self.web(storage, &[&["--metadata", &catalog], args].concat()).await
    }

    /// `web-svc` with a data directory, and arguments that spaces separate.
    pub(crate) fn web_svc(&self, data_dir: &Path, args: &str) -> Program {
        let program = self.program("web-svc", args).env("TRITON_LISTEN", "127.0.0.1:0");
        program.env("TRITON_NODE_LISTEN", "127.0.0.1:0").env("TRITON_DATA_DIR", data_dir)
    }

    pub(crate) fn tritonctl(&self, web: &WebService, args: &str) -> Program {
        self.program("tritonctl", &format!("--server {} {args}", web.origin)).env("XDG_CONFIG_HOME", self.dir.path())
    }

    fn program(&self, name: &str, args: &str) -> Program {
        let log = self.dir.path().join(format!("command-{}", self.commands.fetch_add(1, Ordering::Relaxed)));
        self.with_keys(Program::ours(name, log).args(args.split_whitespace()))
    }

    pub(crate) async fn upload(&self, web: &WebService, name: &str, bytes: u32) -> Original {
        let clip = clips::padded_clip(self.dir.path(), name, bytes);
        (web.upload(&clip).await.id, clip)
    }

    /// The keys of the first thousand objects whose keys begin with `prefix`, without it.
    pub(crate) fn keys(&self, prefix: &str) -> Vec<String> {
        let query = format!("?list-type=2&prefix={}", prefix.replace('/', "%2F"));
        let listing = String::from_utf8(self.s3.request("GET", &query, b"").unwrap()).unwrap();
        let keys = listing.split("<Key>").skip(1).filter_map(|rest| rest.split_once('<')?.0.strip_prefix(prefix));
        keys.filter(|key| !key.is_empty() && !key.ends_with('/')).map(str::to_owned).collect()
    }
}

/// Runs a program that has to end with this code and say these words. Returns its output.
#[track_caller]
pub(crate) fn expect(program: Program, code: i32, words: &str) -> String {
    let (status, output) = tokio::task::block_in_place(|| program.run(READY_DEADLINE));
    assert!(status.code() == Some(code) && output.contains(words), "{status}, expected `{words}`: {output}");
    output
}

pub(crate) fn stop(web: &mut WebService) {
    assert!(tokio::task::block_in_place(|| web.process.terminate(Duration::from_secs(60))).success());
}

pub(crate) async fn get(web: &WebService, path: &str) -> reqwest::Response {
    reqwest::get(format!("{}{path}", web.origin)).await.unwrap()
}

pub(crate) async fn assert_original(web: &WebService, (id, clip): &Original) {
    let download = get(web, &format!("/api/v1/videos/{id}/download")).await;
    assert_eq!(download.status(), 200);
    assert!(download.bytes().await.unwrap() == fs::read(clip).unwrap(), "{}", clip.display());
}

pub(crate) async fn wait_for_verdict(web: &WebService, code: &str) {
    eventually(READY_DEADLINE, || async { web.client().health().await.unwrap().summary.code == code }).await;
}
