//! An installation with etcd, storage nodes, and web services that share them.

use std::{
    path::{Path, PathBuf},
    time::Duration,
};

use tempfile::TempDir;
use triton_api::{NodeUrl, VideoId};
use triton_testkit::{Etcd, EtcdOptions, Program, StorageNode, WebService, clips, eventually};

use crate::SETTLE_DEADLINE;

pub(crate) struct Installation {
    pub(crate) etcd: Etcd,
    pub(crate) nodes: Vec<StorageNode>,
    pub(crate) webs: Vec<WebService>,
    dir: TempDir,
}

impl Installation {
    /// Starts three storage nodes, then two web services at the same time.
    pub(crate) async fn start(etcd_members: usize, web_args: &[&str]) -> Self {
        Self::start_with(etcd_members, web_args, |program| program).await
    }

    /// Like [`Self::start`], after `adapt` has changed the commands of the web services.
    pub(crate) async fn start_with(etcd_members: usize, web_args: &[&str], adapt: fn(Program) -> Program) -> Self {
        let options = EtcdOptions { members: etcd_members, fsync: etcd_members > 1, ..EtcdOptions::default() };
        let etcd = Etcd::start_with(options).await;
        let mut nodes = Vec::new();
        for _ in 0..3 {
            nodes.push(StorageNode::start(None).await);
        }
        let urls: Vec<NodeUrl> = nodes.iter().map(|node| node.url.clone()).collect();
        let metadata = etcd.url();
        let mut args = vec!["--metadata", metadata.as_str()];
        args.extend(web_args);
        let start = || WebService::start_on_with(&urls, &args, adapt);
        let (one, other) = tokio::join!(start(), start());
        Self { etcd, nodes, webs: vec![one, other], dir: tempfile::tempdir().unwrap() }
    }

    pub(crate) fn clip(&self, seconds: u32) -> PathBuf {
        clips::clip(self.dir.path(), &format!("clip-{seconds}.mp4"), seconds, "320x180")
    }

    /// A directory for files to upload.
    pub(crate) fn dir(&self) -> &Path {
        self.dir.path()
    }

    /// Waits until a web service shows the video. This takes a moment if it was uploaded through another one.
    pub(crate) async fn wait_for_video(&self, web: usize, id: VideoId) {
        let client = self.webs[web].client();
        eventually(SETTLE_DEADLINE, || async { client.video(id).await.is_ok() }).await;
    }

    /// The index of the leading web service, and that of the other one.
    pub(crate) async fn leader(&self) -> (usize, usize) {
        let mut leader = None;
        let began = std::time::Instant::now();
        while leader.is_none() {
            assert!(began.elapsed() < SETTLE_DEADLINE, "there is no leader");
            for (number, web) in self.webs.iter().enumerate() {
                let metrics = web.text("/metrics").await;
                if metrics.lines().any(|line| line == "triton_leads 1") {
                    leader = Some(number);
                }
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        let leader = leader.unwrap();
        (leader, 1 - leader)
    }
}
