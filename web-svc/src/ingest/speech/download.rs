//! Downloads the files of a published model. It continues after interruptions, and verifies every file.

use std::{
    io::{self, BufRead as _},
    path::Path,
    time::Duration,
};

use reqwest::{Client, Response, StatusCode, header::RANGE, redirect::Policy};
use sha2::{Digest as _, Sha256};
use tokio::{fs, io::AsyncWriteExt as _, sync::watch};
use triton_http::error_chain;
use url::Url;

use super::{
    error::SpeechError,
    published::{Published, PublishedFile},
};

const HUB: &str = "https://huggingface.co";
/// The variable with which all clients of Hugging Face find a mirror.
const MIRROR_VARIABLE: &str = "HF_ENDPOINT";
const CONNECT_TIMEOUT: Duration = Duration::from_secs(20);
/// The longest time without a byte. The whole download has no time limit, because a slow line may need hours.
const STALL_TIMEOUT: Duration = Duration::from_secs(60);
/// An interrupted request is repeated at once if it has brought this much. Otherwise, the download fails for now.
const GAIN_BYTES_MIN: u64 = 1024 * 1024;

/// The download of one model into a folder.
pub(super) struct Download<'a> {
    model: &'static Published,
    folder: &'a Path,
    hub: Url,
    /// The host of the latest request. The hub redirects to other hosts, and errors must name the one that failed.
    host: watch::Sender<String>,
    client: Client,
}

impl<'a> Download<'a> {
    pub(super) fn new(model: &'static Published, folder: &'a Path) -> Result<Self, SpeechError> {
        let mirror = std::env::var_os(MIRROR_VARIABLE).filter(|mirror| !mirror.is_empty());
        let hub = mirror.as_ref().map_or(Some(HUB), |mirror| mirror.to_str()).and_then(|hub| Url::parse(hub).ok());
        let hub = hub.filter(|hub| matches!(hub.scheme(), "http" | "https")).ok_or(SpeechError::InvalidMirror)?;
        let host = watch::Sender::new(host_of(&hub));
        let redirected_host = host.clone();
        let redirects = Policy::custom(move |attempt| {
            redirected_host.send_replace(host_of(attempt.url()));
            Policy::default().redirect(attempt)
        });
        // reqwest reads HTTPS_PROXY, NO_PROXY and the like by itself.
        let client = Client::builder()
            .user_agent(concat!("TritonTube/", env!("CARGO_PKG_VERSION")))
            .connect_timeout(CONNECT_TIMEOUT)
            .read_timeout(STALL_TIMEOUT)
            .redirect(redirects)
            .build();
        let client =
            client.map_err(|error| SpeechError::Download { host: host_of(&hub), cause: error_chain(&error) })?;
        Ok(Self { model, folder, hub, host, client })
    }

    /// The bytes that earlier attempts have not brought.
    pub(super) async fn missing_bytes(&self) -> u64 {
        let mut missing = 0;
        for file in &self.model.files {
            missing += file.bytes.saturating_sub(self.stored_bytes(file).await);
        }
        missing
    }

    /// Completes the folder. Calls `report` with the bytes of the whole model that have arrived.
    pub(super) async fn run(&self, report: &mut (impl FnMut(u64) + Send)) -> Result<(), SpeechError> {
        fs::create_dir_all(self.folder).await.map_err(SpeechError::disk(self.folder))?;
        let mut finished_bytes = 0;
        for file in &self.model.files {
            self.complete(file, &mut |bytes| report(finished_bytes + bytes)).await?;
            self.verify(file).await?;
            finished_bytes += file.bytes;
        }
        Ok(())
    }

    async fn complete(&self, file: &PublishedFile, report: &mut (impl FnMut(u64) + Send)) -> Result<(), SpeechError> {
        let mut stored = self.stored_bytes(file).await;
        while stored < file.bytes {
            let result = self.receive(file, stored, report).await;
            let before = std::mem::replace(&mut stored, self.stored_bytes(file).await);
            match result {
                Err(error @ SpeechError::Download { .. }) if stored >= before + GAIN_BYTES_MIN => {
                    tracing::info!(%error, "continuing an interrupted download");
                }
                result => return result,
            }
        }
        Ok(())
    }

    /// Requests the file from `offset` to its end.
    async fn receive(
        &self,
        file: &PublishedFile,
        offset: u64,
        report: &mut (impl FnMut(u64) + Send),
    ) -> Result<(), SpeechError> {
        let mut response = self.request(file, offset).await?;
        // Some mirrors and proxies ignore ranges, and send the whole file.
        let mut received = if response.status() == StatusCode::PARTIAL_CONTENT { offset } else { 0 };
        // The sign-in page of a network must not replace the part that has arrived.
        if response.content_length().is_some_and(|bytes| bytes != file.bytes - received) {
            return Err(self.wrong_content(file));
        }
        let path = self.folder.join(file.name);
        let output = fs::File::options().create(true).append(true).open(&path).await;
        let mut output = output.map_err(SpeechError::disk(&path))?;
        output.set_len(received).await.map_err(SpeechError::disk(&path))?;
        while let Some(chunk) = response.chunk().await.map_err(|error| self.request_failure(error))? {
            received += chunk.len() as u64;
            if received > file.bytes {
                return Err(self.wrong_content(file));
            }
            output.write_all(&chunk).await.map_err(SpeechError::disk(&path))?;
            // Tokio writes in the background, but the next request relies on the length of the file.
            output.flush().await.map_err(SpeechError::disk(&path))?;
            report(received);
        }
        if received < file.bytes { Err(self.failure(format!("{} has ended early", file.name))) } else { Ok(()) }
    }

    async fn request(&self, file: &PublishedFile, offset: u64) -> Result<Response, SpeechError> {
        let (hub, Published { repository, commit, .. }) = (self.hub.as_str().trim_end_matches('/'), self.model);
        let mut request = self.client.get(format!("{hub}/{repository}/resolve/{commit}/{}", file.name));
        if offset > 0 {
            request = request.header(RANGE, format!("bytes={offset}-"));
        }
        self.host.send_replace(host_of(&self.hub));
        let response = request.send().await.map_err(|error| self.request_failure(error))?;
        match response.status() {
            StatusCode::OK | StatusCode::PARTIAL_CONTENT => Ok(response),
            status => Err(self.failure(format!("the answer for {} is {status}", file.name))),
        }
    }

    /// Deletes a file with the wrong content, so that the next attempt begins it again.
    async fn verify(&self, file: &PublishedFile) -> Result<(), SpeechError> {
        let path = self.folder.join(file.name);
        if sha256_of(&path).await.map_err(SpeechError::disk(&path))? == file.sha256 {
            return Ok(());
        }
        fs::remove_file(&path).await.map_err(SpeechError::disk(&path))?;
        Err(self.wrong_content(file))
    }

    async fn stored_bytes(&self, file: &PublishedFile) -> u64 {
        fs::metadata(self.folder.join(file.name)).await.map_or(0, |stored| stored.len())
    }

    /// Leaves out the URL, because that of a mirror may contain a password.
    fn request_failure(&self, error: reqwest::Error) -> SpeechError {
        self.failure(error_chain(&error.without_url()))
    }

    fn wrong_content(&self, file: &PublishedFile) -> SpeechError {
        SpeechError::WrongContent { host: self.host.borrow().clone(), file: file.name }
    }

    fn failure(&self, cause: String) -> SpeechError {
        SpeechError::Download { host: self.host.borrow().clone(), cause }
    }
}

fn host_of(url: &Url) -> String {
    url.host_str().unwrap_or_default().to_owned()
}

async fn sha256_of(path: &Path) -> io::Result<String> {
    let mut reader = io::BufReader::with_capacity(256 * 1024, fs::File::open(path).await?.into_std().await);
    let hashing = tokio::task::spawn_blocking(move || {
        let mut hasher = Sha256::new();
        loop {
            let block = reader.fill_buf()?;
            if block.is_empty() {
                return Ok(hex::encode(hasher.finalize()));
            }
            hasher.update(block);
            let length = block.len();
            reader.consume(length);
        }
    });
    hashing.await?
}
