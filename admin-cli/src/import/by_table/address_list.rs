//! Writes the old and the new address of each imported video.

use std::{
    collections::HashSet,
    fs,
    io::{self, Write as _},
    path::{self, Path, PathBuf},
};

use tempfile::NamedTempFile;
use triton_api::rest::table_import::old_path;

use crate::{connection::Session, failure::Failure, import::report::VideoLine};

const HEADER: [&str; 5] = ["old_id", "old_address", "new_address", "title", "source"];

/// Only its owner can read the file, because it has the addresses of unlisted videos.
#[derive(Debug)]
pub(in crate::import) struct AddressList {
    path: PathBuf,
}

impl AddressList {
    /// Fails before the import if the list cannot be written.
    pub(in crate::import) fn prepare(table: &Path, chosen: Option<&Path>) -> Result<Self, Failure> {
        let name = format!("{}-addresses.csv", table.file_stem().unwrap_or_default().display());
        let path = chosen.map_or_else(|| table.with_file_name(name), Path::to_owned);
        draft_for(&path).map_err(|error| failure(&path, &error))?;
        Ok(Self { path })
    }

    pub(in crate::import) fn write(
        self,
        session: &Session,
        videos: &[VideoLine],
        separator: u8,
    ) -> Result<(), Failure> {
        let path = self.path;
        let rows = videos.iter().filter_map(|video| {
            let old_address = video.old_id.as_deref().map(|id| session.link(&old_path(id)));
            Some(vec![
                video.old_id.clone().unwrap_or_default(),
                old_address.unwrap_or_default(),
                session.link(&format!("/v/{}", video.id?)),
                video.title.clone(),
                video.source.clone(),
            ])
        });
        let rows = with_earlier(&path, rows.collect());
        let save = || {
            let mut draft = draft_for(&path)?;
            draft.write_all(triton_spreadsheet::write(separator, &HEADER, rows)?.as_bytes())?;
            draft.persist(&path).map_err(|failed| failed.error)
        };
        save().map_err(|error| failure(&path, &error))?;
        session.output.note(&format!("The old and the new addresses are in {}.", path.display()));
        Ok(())
    }
}

fn draft_for(path: &Path) -> io::Result<NamedTempFile> {
    if path.exists() && earlier_rows(path).is_none() {
        return Err(io::Error::other("another file has this name"));
    }
    NamedTempFile::new_in(path::absolute(path)?.with_file_name(""))
}

/// A later table may have only the rows that were left.
fn with_earlier(path: &Path, rows: Vec<Vec<String>>) -> Vec<Vec<String>> {
    let video_of = |row: &[String]| Some(row.get(2)?.rsplit('/').next()?.to_owned());
    let videos: HashSet<Option<String>> = rows.iter().map(|row| video_of(row)).collect();
    let old_ids: HashSet<&String> = rows.iter().map(|row| &row[0]).filter(|id| !id.is_empty()).collect();
    let mut all = earlier_rows(path).unwrap_or_default();
    all.retain(|row| row.len() == HEADER.len() && !videos.contains(&video_of(row)) && !old_ids.contains(&row[0]));
    all.extend(rows);
    all
}

fn earlier_rows(path: &Path) -> Option<Vec<Vec<String>>> {
    let text = path.is_file().then(|| triton_spreadsheet::text_of(&fs::read(path).ok()?))??;
    let (separator, header) = triton_spreadsheet::possible_headers(&text).find(|(_, row)| row.cells == HEADER)?;
    let rows = triton_spreadsheet::rows(&text, separator).filter(|row| row.number > header.number);
    Some(rows.map(|row| row.cells).collect())
}

fn failure(path: &Path, error: &io::Error) -> Failure {
    Failure::Failed(format!("Cannot write {}: {error}. Name another file with --addresses.", path.display()))
}
