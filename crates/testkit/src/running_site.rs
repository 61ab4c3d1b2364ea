//! The addresses and the files of a web service, in a child process or in the process of the test.

use std::{
    path::{Path, PathBuf},
    time::{Duration, Instant},
};

use tempfile::TempDir;
use triton_api::{
    NodeUrl, VideoId,
    rest::video::{Video, VideoQuery, VideoState, Visibility},
};
use triton_client::{NodeClient, WebClient};

use crate::{caller, free_port};

/// Interval for checking the state of a video.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// A web service as its clients see it. Its data directory is deleted with it.
#[derive(Debug)]
pub struct Site {
    /// `http://host:port`. It does not change after a restart.
    pub origin: String,
    /// The address of the embedded node, if there is one.
    pub node_url: NodeUrl,
    temporary: TempDir,
}

impl Site {
    /// Chooses ports and a directory for a new service.
    pub fn reserve() -> Self {
        let address = || format!("http://127.0.0.1:{}", free_port());
        Self { origin: address(), node_url: address().parse().unwrap(), temporary: tempfile::tempdir().unwrap() }
    }

    /// The arguments that make a service use this origin and this directory.
    pub fn arguments(&self) -> [String; 2] {
        [self.origin.replace("http://", "--listen="), format!("--data-dir={}", self.data_dir().display())]
    }

    /// The argument for the address of the embedded node.
    pub fn node_argument(&self) -> String {
        self.node_url.as_str().trim_end_matches('/').replace("http://", "--node-listen=")
    }

    pub(crate) fn log_file(&self) -> PathBuf {
        self.temporary.path().join("log")
    }

    /// The socket on which the service's clock takes the commands of a test.
    pub fn clock_socket(&self) -> PathBuf {
        self.temporary.path().join("clock")
    }

    /// Its data directory.
    pub fn data_dir(&self) -> PathBuf {
        self.temporary.path().join("data")
    }

    /// The folder for its temporary files.
    pub fn work_dir(&self) -> PathBuf {
        self.data_dir().join("work/tritontube-tmp")
    }

    /// Its temporary files.
    pub fn temporary_files(&self) -> Vec<PathBuf> {
        let files = std::fs::read_dir(self.work_dir()).unwrap().map(|entry| entry.unwrap().path());
        files.filter(|file| !file.ends_with("CACHEDIR.TAG")).collect()
    }

    /// A client of the service.
    pub fn client(&self) -> WebClient {
        WebClient::new(caller(), &self.origin)
    }

    /// A client of the embedded node.
    pub fn node(&self) -> NodeClient {
        NodeClient::new(caller(), self.node_url.clone())
    }

    /// Uploads a file with its file name as title.
    pub async fn upload(&self, file: &Path) -> Video {
        let name = file.file_name().unwrap().to_string_lossy().into_owned();
        let part = reqwest::multipart::Part::bytes(std::fs::read(file).unwrap()).file_name(name);
        self.client().upload(None, Some(Visibility::Public), part).await.unwrap()
    }

    /// Waits until a video is ready.
    ///
    /// # Panics
    ///
    /// If it fails, or is not ready within `deadline`.
    pub async fn ready(&self, id: VideoId, deadline: Duration) -> Video {
        let (client, began) = (self.client(), Instant::now());
        loop {
            let video = client.video(id).await.unwrap();
            match video.state {
                VideoState::Ready => return video,
                VideoState::Failed => panic!("the video failed: {:?}", video.reason),
                _ => assert!(began.elapsed() < deadline, "not ready within {deadline:?}: {video:?}"),
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// All videos, including unlisted ones.
    pub async fn videos(&self) -> Vec<Video> {
        self.client().videos(&VideoQuery { all: true, ..VideoQuery::default() }).await.unwrap().items
    }

    /// The text at a path, which must answer with status 200.
    pub async fn text(&self, path: &str) -> String {
        let answer = reqwest::get(format!("{}{path}", self.origin)).await.unwrap();
        assert_eq!(answer.status(), 200, "{path}");
        answer.text().await.unwrap()
    }
}
