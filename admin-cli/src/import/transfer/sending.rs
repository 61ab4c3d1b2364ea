//! Sends one file of an import.

use std::sync::Arc;

use triton_api::rest::video::Video;
use triton_client::{ClientError, UploadTarget};

use super::{StepError, Transfer, known_files::WantedFile};
use crate::{
    import::files::SourceFile,
    upload::{SendError, Sender, Source, other_options},
};

impl Transfer<'_> {
    pub(super) async fn upload(&self, wanted: WantedFile<'_>, target: UploadTarget<'_>) -> Result<Video, StepError> {
        // The history needs the hashes, and the file may be gone after its upload.
        wanted.file.hashes()?;
        let source = source(wanted.file);
        let position = self.bar.position();
        let mut sender = Sender::new(self.session);
        let mut is_repeated = false;
        let attempt = async || -> Result<Result<Video, StepError>, ClientError> {
            if std::mem::replace(&mut is_repeated, true) {
                self.session.client.check_upload(target).await?;
                // The server may have got the whole file before the connection broke.
                if let Some(found) = self.search(wanted, false).await.transpose() {
                    return Ok(found);
                }
            }
            self.bar.set_position(position);
            match sender.send(&source, target, &self.bar).await {
                Ok(video) => Ok(Ok(video)),
                Err(SendError::Request(error)) => Err(error),
                Err(SendError::Read(error)) => Ok(Err(error.into())),
                Err(SendError::OtherOptions(id)) => Ok(Err(StepError::Refused(other_options(id)))),
            }
        };
        let sent = self.patiently(attempt).await?;
        // A later import finds the video by its content.
        sender.finish();
        sent
    }
}

fn source(file: &SourceFile) -> Source {
    let file = file.clone();
    Source {
        path: file.path.clone(),
        name: file.name.clone(),
        len_bytes: file.len_bytes,
        open: Arc::new(move |consume| file.read(consume)),
    }
}
