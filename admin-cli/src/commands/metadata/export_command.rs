//! `tritonctl metadata export`. It checks the received data and writes either a complete file or none.

use std::{io, os::fd::AsFd as _, path::Path};

use futures_util::TryStreamExt;
use tokio::{
    fs::File,
    io::{AsyncWrite, AsyncWriteExt, BufReader, BufWriter},
};
use tokio_util::io::StreamReader;
use triton_api::metadata::{MetadataFileError, MetadataTrailer};
use triton_client::MetadataReader;

use crate::{connection::Session, failure::Failure};

pub(crate) async fn run(session: &Session, file: &Path, people: bool) -> Result<(), Failure> {
    if super::is_standard_stream(file) {
        let mut out = File::from_std(io::stdout().as_fd().try_clone_to_owned()?.into());
        let trailer = receive(session, people, &mut out, Failure::from).await?;
        session.output.note(&format!("Exported {} records.", trailer.records));
        return Ok(());
    }
    let unwritable = |error: io::Error| Failure::Failed(format!("Cannot write {}: {error}.", file.display()));
    // A temporary file is private to its owner, and replaces the target only when it is complete. Ctrl-C leaves it, so
    // its name says what it contains.
    let folder = file.parent().unwrap_or(Path::new("."));
    let part = tempfile::Builder::new().prefix("metadata-").suffix(".part.jsonl").tempfile_in(folder);
    let part = part.map_err(unwritable)?;
    let mut out = BufWriter::new(File::from_std(part.reopen().map_err(unwritable)?));
    let trailer = receive(session, people, &mut out, unwritable).await?;
    out.into_inner().sync_all().await.map_err(unwritable)?;
    part.persist(file).map_err(|failed| unwritable(failed.error))?;
    session.output.show(&trailer, |trailer| format!("Exported {} records to {}.", trailer.records, file.display()))
}

async fn receive(
    session: &Session,
    people: bool,
    out: &mut (impl AsyncWrite + Unpin),
    unwritable: impl Fn(io::Error) -> Failure,
) -> Result<MetadataTrailer, Failure> {
    let lines = session.client.export_metadata(people).await?.map_err(io::Error::other);
    let bar = super::spinner("Exporting");
    let (_, mut reader) =
        MetadataReader::open(BufReader::new(StreamReader::new(lines))).await.map_err(|error| unusable(&error))?;
    out.write_all(reader.line()).await.map_err(&unwritable)?;
    loop {
        let more = reader.next().await.map_err(|error| unusable(&error))?.is_some();
        out.write_all(reader.line()).await.map_err(&unwritable)?;
        bar.set_position(reader.records());
        if !more {
            break;
        }
    }
    bar.finish_and_clear();
    out.flush().await.map_err(&unwritable)?;
    reader.trailer().cloned().ok_or_else(|| unusable(&MetadataFileError::Cut { records: reader.records() }))
}

fn unusable(error: &MetadataFileError) -> Failure {
    Failure::Failed(format!("The server sent an invalid export. {error}"))
}
