//! The real web service, with its router, SQLite and storage node, in the process of the test.
//!
//! The log and the metrics belong to the whole process, so each test needs its own. Under `cargo test`,
//! `scripts/isolated_tests.py` starts it.

use std::{fs::File, ops::Deref, os::unix::fs::FileExt as _, sync::OnceLock, time::Duration};

use clap::{CommandFactory as _, FromArgMatches as _};
use futures_util::TryStreamExt as _;
use jiff::Timestamp;
use serde_json::Value;
use tokio::runtime::{Builder, Runtime};
use tokio_util::task::AbortOnDropHandle;
use triton_api::{BlobHash, BlobKey, Epoch, NodeUrl};
use triton_http::{
    Clock,
    monitoring::{metrics, telemetry},
    test_clock,
};
use triton_metadata::journal::{Change, Expect};
use triton_records::RecordKey;
use triton_testkit::Site;
use web_svc::{
    config::Config,
    service::{self, Running},
};

/// Several tests import videos without their files, which the check would find at some moment.
const DEFAULTS: [&str; 6] = [
    "web-svc",
    "--speech-model=off",
    "--slides=off",
    "--x264-preset=ultrafast",
    "--log-format=json",
    "--file-check-seconds=0",
];

static LOG: OnceLock<File> = OnceLock::new();

pub(crate) struct TestApp {
    /// The service has threads of its own, so that a test may block its thread.
    service: Option<(Runtime, Running)>,
    /// It keeps its time across restarts.
    clock: Clock,
    clock_listener: Option<AbortOnDropHandle<()>>,
    arguments: Vec<String>,
    site: Site,
}

impl TestApp {
    /// Starts an all-in-one service with these arguments of `web-svc`.
    pub(crate) async fn start(arguments: &[&str]) -> Self {
        let is_alone = std::env::args().any(|argument| argument == "--exact");
        assert!(is_alone, "this test needs its own process: run `cargo test` inside the checkout, or add --exact");
        let site = Site::reserve();
        let given = DEFAULTS.iter().chain(arguments).map(ToString::to_string);
        let arguments = given.chain(site.arguments()).chain([site.node_argument()]).collect();
        let mut app = Self { service: None, clock: Clock::default(), clock_listener: None, arguments, site };
        app.restart().await;
        app
    }

    /// Starts one of the web services of a cluster.
    pub(crate) async fn start_on(node: &NodeUrl, etcd: &str) -> Self {
        let mut app = Self::start(&["--storage", node.as_str(), "--metadata", etcd]).await;
        app.site.node_url = node.clone();
        app
    }

    /// Stops the service cleanly. A test of a crash needs a `WebService`.
    pub(crate) async fn stop(&mut self) {
        if let Some((runtime, running)) = self.service.take() {
            runtime.spawn(running.stop()).await.unwrap();
            end(runtime);
        }
    }

    /// Starts the service again, after a clean stop.
    pub(crate) async fn restart(&mut self) {
        self.stop().await;
        let (config, runtime) = (self.config(), Builder::new_multi_thread().worker_threads(2).enable_all().build());
        LOG.get_or_init(|| {
            let file = tempfile::tempfile().unwrap();
            telemetry::init_to_file(&config.log, file.try_clone().unwrap()).unwrap();
            metrics::init();
            file
        });
        let runtime = runtime.unwrap();
        self.clock_listener = Some({
            let _inside = runtime.enter();
            test_clock::listen(&self.site.clock_socket(), self.clock.clone()).unwrap()
        });
        let start = move || {
            let running = runtime.block_on(service::start(&config)).unwrap();
            (runtime, running)
        };
        self.service = Some(tokio::task::spawn_blocking(start).await.unwrap());
    }

    pub(crate) async fn restart_with(&mut self, argument: &str) {
        self.arguments.push(argument.to_owned());
        self.restart().await;
    }

    pub(crate) fn running(&self) -> &Running {
        &self.service.as_ref().unwrap().1
    }

    pub(crate) fn clock(&self) -> &Clock {
        &self.clock
    }

    pub(crate) fn now(&self) -> Timestamp {
        self.clock.now()
    }

    pub(crate) fn pass_hours(&self, hours: u64) {
        self.clock.advance(Duration::from_hours(hours));
    }

    /// Commits a record that no request can create, such as one of another version.
    pub(crate) async fn put_record(&self, key: RecordKey, value: Value) {
        self.running()
            .journal()
            .commit(Change::new().put_imported(key, Expect::Anything, &value).unwrap())
            .await
            .unwrap();
    }

    /// All blobs of its storage node.
    pub(crate) async fn blobs(&self) -> Vec<(BlobKey, Vec<u8>)> {
        let (node, mut blobs) = (self.node(), Vec::new());
        for digest in node.partitions().await.unwrap().into_iter().filter(|digest| digest.blobs > 0) {
            let entries = node.inventory(digest.partition, None).await.unwrap().items;
            for entry in entries.into_iter().filter(|entry| !entry.deleted) {
                let pieces: Vec<_> =
                    node.get(&entry.key, None).await.unwrap().into_stream().try_collect().await.unwrap();
                blobs.push((entry.key, pieces.concat()));
            }
        }
        blobs
    }

    pub(crate) async fn put_blobs(&self, blobs: Vec<(BlobKey, Vec<u8>)>) {
        let node = self.node();
        // The node refuses the first request of a client to name its secret. It would close the connection of one with a body.
        node.info().await.unwrap();
        for (key, content) in blobs {
            node.put(&key, BlobHash::of(&content), content.into(), Epoch::new(1)).await.unwrap();
        }
    }

    /// Ignores the variables of the developer's shell.
    fn config(&self) -> Config {
        let command = Config::command().args_override_self(true).mut_args(|argument| argument.env(None));
        let mut config = Config::from_arg_matches(&command.try_get_matches_from(&self.arguments).unwrap()).unwrap();
        config.launcher = env!("CARGO_BIN_EXE_web-svc").into();
        config.page_files = super::embedded_page::EmbeddedPage::get;
        config.clock = self.clock.clone();
        config.keeps_live_frames = true;
        config
    }
}

impl Deref for TestApp {
    type Target = Site;

    fn deref(&self) -> &Site {
        &self.site
    }
}

impl Drop for TestApp {
    #[expect(clippy::print_stderr, reason = "shown by the test harness")]
    fn drop(&mut self) {
        if let Some((runtime, _)) = self.service.take() {
            end(runtime);
        }
        if std::thread::panicking() {
            let log = service_log();
            log.lines().skip(log.lines().count().saturating_sub(40)).for_each(|line| eprintln!("{line}"));
        }
    }
}

/// The log of every test application in this process.
pub(crate) fn service_log() -> String {
    let Some(file) = LOG.get() else { return String::new() };
    let mut content = vec![0; file.metadata().unwrap().len().try_into().unwrap()];
    file.read_exact_at(&mut content, 0).unwrap();
    String::from_utf8_lossy(&content).into_owned()
}

/// Drops all tasks, which ends their ffmpeg processes. A thread of another runtime may not wait for this itself.
fn end(runtime: Runtime) {
    std::thread::spawn(move || runtime.shutdown_timeout(Duration::from_secs(10))).join().unwrap();
}
