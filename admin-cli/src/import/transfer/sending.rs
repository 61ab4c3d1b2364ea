//! Sends one file of an import.

use std::{
    io::{self, Read},
    sync::{Arc, OnceLock},
};

use indicatif::ProgressBar;
use reqwest::{Body, multipart::Part};
use tokio::sync::mpsc;
use triton_api::{
    BlobHash,
    client::{ClientError, UploadDetails},
    rest::video::Video,
};

use super::{StepError, Transfer};
use crate::import::files::SourceFile;

/// Number of bytes that are read and sent at a time.
const CHUNK_BYTES: u64 = 256 * 1024;
/// Number of chunks that are read ahead.
const CHUNKS_AHEAD: usize = 4;

impl Transfer<'_> {
    pub(super) async fn upload(
        &self,
        file: &SourceFile,
        details: &UploadDetails,
        start: BlobHash,
    ) -> Result<Video, StepError> {
        let (client, position) = (&self.session.client, self.bar.position());
        let mut is_repeated = false;
        let attempt = async || -> Result<Result<Video, StepError>, ClientError> {
            if std::mem::replace(&mut is_repeated, true) {
                client.check_upload().await?;
                // The server may have got the whole file before the connection broke.
                if let Some(found) = self.find(file, start, None).await.transpose() {
                    return Ok(found);
                }
            }
            self.bar.set_position(position);
            let (part, read_error) = stream(file, &self.bar);
            let sent = client.upload_with(details, part).await;
            match read_error.get() {
                Some(error) => Ok(Err(io::Error::other(error.clone()).into())),
                None => sent.map(Ok),
            }
        };
        self.patiently(attempt).await?
    }
}

/// The file as a field of a form. A read error breaks the request off, and is stored in the second value.
fn stream(file: &SourceFile, bar: &ProgressBar) -> (Part, Arc<OnceLock<String>>) {
    let (sender, mut receiver) = mpsc::channel(CHUNKS_AHEAD);
    let read_error = Arc::new(OnceLock::new());
    let (source, bar, error_slot) = (file.clone(), bar.clone(), Arc::clone(&read_error));
    tokio::task::spawn_blocking(move || {
        let read = source.read(|content| {
            loop {
                let mut chunk = Vec::new();
                let count = content.take(CHUNK_BYTES).read_to_end(&mut chunk)?;
                // The receiver is gone if the request has failed.
                if count == 0 || sender.blocking_send(Ok(chunk)).is_err() {
                    return Ok(());
                }
                bar.inc(count as u64);
            }
        });
        if let Err(error) = read {
            error_slot.get_or_init(|| error.to_string());
            drop(sender.blocking_send(Err(error)));
        }
    });
    let body = Body::wrap_stream(futures_util::stream::poll_fn(move |context| receiver.poll_recv(context)));
    (Part::stream_with_length(body, file.len_bytes).file_name(file.name.clone()), read_error)
}
