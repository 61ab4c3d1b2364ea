//! The web service as a child process.

use std::{ops::Deref, time::Duration};

use triton_api::NodeUrl;

use crate::{Process, Program, Site};

/// Time limit for the start of the service on a busy machine.
const START_DEADLINE: Duration = Duration::from_secs(60);

/// A running `web-svc`. Its data directory is deleted with it.
#[derive(Debug)]
pub struct WebService {
    /// The process, which can be killed, suspended and restarted.
    pub process: Process,
    site: Site,
}

impl WebService {
    /// Starts an all-in-one service on free ports with additional arguments.
    pub async fn start(args: &[&str]) -> Self {
        Self::start_with(args, |program| program).await
    }

    /// Like [`Self::start`], with the encoder's settings that users get instead of the fastest ones.
    pub async fn start_with_default_preset(args: &[&str]) -> Self {
        Self::start_with(args, |program| program.without_env("TRITON_X264_PRESET")).await
    }

    /// Like [`Self::start`], after `adapt` has changed the command.
    pub async fn start_with(args: &[&str], adapt: impl FnOnce(Program) -> Program) -> Self {
        let site = Site::reserve();
        let node = site.node_argument();
        Self::launch(site, &[args, &[&node]].concat(), adapt).await
    }

    async fn launch(site: Site, args: &[&str], adapt: impl FnOnce(Program) -> Program) -> Self {
        let mut program = Program::ours("web-svc", site.log_file())
            .args(args)
            .args(site.arguments())
            .env("TRITON_TEST_CLOCK", site.clock_socket())
            // The size of the renditions does not matter here. Arguments of a test take precedence.
            .env("TRITON_X264_PRESET", "ultrafast");
        if let Ok(folder) = std::env::var("TEST_FFMPEG_DIR") {
            // The sandbox allows no libraries outside of the system's folders.
            program = program.env("PATH", &folder).env("TRITON_SANDBOX", "off");
        }
        let mut process = adapt(program).start();
        process.wait_ready(&format!("{}/readyz", site.origin), START_DEADLINE).await;
        Self { process, site }
    }

    /// Starts a service that stores its blobs on the given nodes.
    pub async fn start_on(nodes: &[NodeUrl], args: &[&str]) -> Self {
        Self::start_on_with(nodes, args, |program| program).await
    }

    /// Like [`Self::start_on`], after `adapt` has changed the command.
    pub async fn start_on_with(nodes: &[NodeUrl], args: &[&str], adapt: impl FnOnce(Program) -> Program) -> Self {
        let urls: Vec<&str> = nodes.iter().map(NodeUrl::as_str).collect();
        let storage = urls.join(",");
        let mut all = vec!["--storage", storage.as_str()];
        all.extend(args);
        Self::start_with(&all, adapt).await
    }

    /// Starts a worker, which only transcodes and requires etcd. Its origin only serves health and metrics.
    pub async fn worker(etcd: &str, args: &[&str]) -> Self {
        Self::worker_with(etcd, args, |program| program).await
    }

    /// Like [`Self::worker`], after `adapt` has changed the command.
    pub async fn worker_with(etcd: &str, args: &[&str], adapt: impl FnOnce(Program) -> Program) -> Self {
        let mut all = vec!["worker", "--metadata", etcd];
        all.extend(args);
        Self::launch(Site::reserve(), &all, adapt).await
    }

    /// Restarts the service with the same arguments, and waits until it is ready.
    pub async fn restart(&mut self) {
        self.process.restart();
        self.process.wait_ready(&format!("{}/readyz", self.site.origin), START_DEADLINE).await;
    }
}

impl Deref for WebService {
    type Target = Site;

    fn deref(&self) -> &Site {
        &self.site
    }
}
