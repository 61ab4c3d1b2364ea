//! Writes a complete export into a file of this service.

use std::{io, path::Path, pin::pin, sync::Arc};

use bytes::Bytes;
use futures_util::{Stream, TryStreamExt as _};
use tokio::{fs, io::AsyncWriteExt as _, sync::Semaphore};
use triton_api::metadata::{ExportQuery, MetadataTrailer};
use triton_http::ApiError;

use super::export::{self, Content};
use crate::operation::Operations;

/// Writes two exports whose names begin with `name`: one with everything, and one that earlier releases can import.
pub(crate) async fn export_to_files(app: &Operations, dir: &Path, name: &str) -> Result<(), ApiError> {
    let everything = Content::Export(ExportQuery { people: true, positions: true });
    export_to_file(app, everything, &dir.join(format!("{name}.ndjson"))).await?;
    export_to_file(app, Content::ForEarlierRelease, &dir.join(format!("{name}-for-earlier-releases.ndjson"))).await
}

/// The file appears only when it is complete and durable.
async fn export_to_file(app: &Operations, content: Content, path: &Path) -> Result<(), ApiError> {
    // The limit for the exports of clients must not delay this one.
    let permit = Arc::new(Semaphore::new(1)).try_acquire_owned().map_err(ApiError::internal)?;
    let lines = export::start(app, permit, content).await?;
    let draft = path.with_file_name("export.part");
    let written = write(lines, &draft, path).await;
    if written.is_err() {
        // It may have filled the disk.
        fs::remove_file(&draft).await.ok();
    }
    written.map_err(ApiError::internal)
}

async fn write(lines: impl Stream<Item = io::Result<Bytes>>, draft: &Path, path: &Path) -> io::Result<()> {
    let dir = path.parent().unwrap_or(Path::new("."));
    fs::create_dir_all(dir).await?;
    let (mut lines, mut file) = (pin!(lines), fs::File::create(draft).await?);
    let mut last = Bytes::new();
    while let Some(chunk) = lines.try_next().await? {
        file.write_all(&chunk).await?;
        last = chunk;
    }
    // If the disk stalls, the export gives up without an error. Chunks consist of whole lines.
    let last_line = last.trim_ascii_end().rsplit(|byte| *byte == b'\n').next().unwrap_or_default();
    serde_json::from_slice::<MetadataTrailer>(last_line).map_err(|_| io::Error::other("the export ended early"))?;
    file.flush().await?;
    file.sync_all().await?;
    fs::rename(draft, path).await?;
    fs::File::open(dir).await?.sync_all().await
}
