//! `tritonctl metadata import`. It checks the whole file before sending it.

use std::{
    io::{self, SeekFrom},
    os::fd::AsFd as _,
    path::Path,
};

use reqwest::Body;
use tokio::{
    fs::File,
    io::{AsyncSeekExt, AsyncWriteExt, BufReader},
};
use tokio_util::io::{InspectReader, ReaderStream};
use triton_api::{
    BlobHash,
    metadata::{ImportQuery, MetadataImport},
};
use triton_client::MetadataReader;

use crate::{connection::Session, failure::Failure, progress_bar};

/// Number of bytes that are read and sent at a time.
const CHUNK_BYTES: usize = 256 * 1024;

pub(crate) async fn run(session: &Session, path: &Path, query: &ImportQuery) -> Result<(), Failure> {
    let unreadable = |error: io::Error| Failure::Failed(format!("Cannot read {}: {error}.", path.display()));
    let mut file = if super::is_standard_stream(path) {
        keep_standard_input().await.map_err(unreadable)?
    } else {
        File::open(path).await.map_err(unreadable)?
    };
    let hash = check(&mut file).await.map_err(|reason| Failure::Failed(format!("{}: {reason}", path.display())))?;
    file.seek(SeekFrom::Start(0)).await.map_err(unreadable)?;
    let bytes = file.metadata().await.map_err(unreadable)?.len();
    let bar =
        progress_bar::styled(Some(bytes), "Importing [{bar:24}] {binary_bytes} of {binary_total_bytes}, {elapsed}");
    let content = ReaderStream::with_capacity(bar.wrap_async_read(file), CHUNK_BYTES);
    let sent = session.client.import_metadata(query, Body::wrap_stream(content), hash).await;
    bar.finish_and_clear();
    session.output.show(&sent?, render)
}

/// Copies standard input to a temporary file, because the data is read twice.
async fn keep_standard_input() -> io::Result<File> {
    let mut file = File::from_std(tempfile::tempfile()?);
    let mut input = File::from_std(io::stdin().as_fd().try_clone_to_owned()?.into());
    tokio::io::copy(&mut input, &mut file).await?;
    file.flush().await?;
    file.seek(SeekFrom::Start(0)).await?;
    Ok(file)
}

/// Checks a file, and returns its hash.
async fn check(file: &mut File) -> Result<BlobHash, triton_api::metadata::MetadataFileError> {
    let bar = super::spinner("Checking");
    let mut hasher = blake3::Hasher::new();
    let file = InspectReader::new(file, |bytes| {
        hasher.update(bytes);
    });
    let (_, mut reader) = MetadataReader::open(BufReader::with_capacity(CHUNK_BYTES, file)).await?;
    while reader.next().await?.is_some() {
        bar.set_position(reader.records());
    }
    bar.finish_and_clear();
    drop(reader);
    Ok(hasher.finalize().into())
}

fn render(report: &MetadataImport) -> String {
    let MetadataImport { imported, skipped, nodes_added } = *report;
    let present = if skipped > 0 { format!("; {skipped} already existed") } else { String::new() };
    let counted = format!("Imported {imported} records{present}.");
    if nodes_added == 0 {
        return counted;
    }
    format!(
        "{counted}\nStorage nodes added: {nodes_added}. Videos play from them at once, and their content moves to your other \
         nodes automatically. When `tritonctl node list` shows 0 blobs for one of them, run `tritonctl node remove`."
    )
}
