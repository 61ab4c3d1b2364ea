//! Tables that list videos with their owners and audiences.

pub(super) mod address_list;
mod date_cells;
mod sheet;
pub mod template;

use std::{
    collections::HashMap,
    path::{Path, PathBuf},
};

use triton_api::{
    Language,
    rest::{table_import::TableRow, video::Visibility},
};
use triton_spreadsheet::{LIST_SEPARATORS, Row};

use self::{
    date_cells::DayOrder,
    sheet::{Column, Sheet},
};
use super::{
    files::{NamedFiles, SourceFile},
    formats::{Defaults, caption_files},
    plan::{PlannedCaption, PlannedVideo, Remarks},
};
use crate::{failure::Failure, table::enum_name};

/// The last four get the advice to save them as CSV.
const EXTENSIONS: &str = "csv tsv txt xls xlsx ods numbers";

#[derive(Debug)]
pub struct VideoTable {
    pub(super) separator: u8,
    pub rows: Vec<PlannedRow>,
}

#[derive(Debug)]
pub struct PlannedRow {
    /// The private video to upload.
    pub video: PlannedVideo,
    /// The cells that the server applies.
    pub cells: TableRow,
}

pub(super) fn is_table(path: &Path) -> bool {
    path.is_file() && SourceFile::new(path.to_owned(), 0, None).has_extension(EXTENSIONS)
}

/// Reads a table. A doubtful row is left out with an error, because no later run would correct its video.
///
/// Rows may name the files below the table's folder, and below the `allowed` ones, whose paths must be canonical.
pub fn read(
    path: &Path,
    allowed: Vec<PathBuf>,
    defaults: &Defaults,
    remarks: &mut Remarks,
) -> Result<VideoTable, Failure> {
    let unreadable = |cause: String| Failure::Failed(format!("Cannot read {}: {cause}.", path.display()));
    let path = path.canonicalize().map_err(|error| unreadable(error.to_string()))?;
    let sheet = Sheet::read(&path, remarks).map_err(unreadable)?;
    let order = DayOrder::of(sheet.rows.iter().filter_map(|row| sheet.cell(row, Column::RecordedAt)));
    let mut counts: HashMap<_, usize> = HashMap::new();
    for row in &sheet.rows {
        *counts.entry(identity(&sheet, row)).or_default() += 1;
    }
    let mut reader = Reader { sheet: &sheet, defaults, order, files: NamedFiles::beside(&path, allowed), remarks };
    let mut rows = Vec::new();
    for row in &sheet.rows {
        let source = || format!("row {}: {:.200}", row.number, sheet.cell(row, Column::File).unwrap_or_default());
        match reader.row(row) {
            Ok(_) if counts[&identity(&sheet, row)] > 1 => {
                reader.remarks.error(source(), "These rows repeat a video. Keep one, or give each its own old_id.");
            }
            Ok(planned) => rows.push(planned),
            Err(reason) => reader.remarks.error(source(), reason),
        }
    }
    Ok(VideoTable { separator: sheet.separator, rows })
}

fn identity<'a>(sheet: &Sheet, row: &'a Row) -> Option<(Column, &'a str)> {
    [Column::OldId, Column::File].into_iter().find_map(|column| Some((column, sheet.cell(row, column)?)))
}

struct Reader<'a> {
    sheet: &'a Sheet,
    defaults: &'a Defaults,
    order: DayOrder,
    files: NamedFiles,
    remarks: &'a mut Remarks,
}

impl Reader<'_> {
    fn row(&mut self, row: &Row) -> Result<PlannedRow, String> {
        let sheet = self.sheet;
        sheet.check(row)?;
        let cell = |column| sheet.cell(row, column);
        let name = cell(Column::File).ok_or("The row names no file.")?;
        let mut video = PlannedVideo::of(self.files.get(row.number, name, self.remarks)?);
        video.listed_as = cell(Column::OldId).map(str::to_owned);
        video.set_title(cell(Column::Title).unwrap_or_default());
        cell(Column::Description).unwrap_or_default().clone_into(&mut video.description);
        video.tags = items(cell(Column::Tags).unwrap_or_default()).map(str::to_owned).collect();
        video.downloads_off = match cell(Column::AllowDownload).map(str::to_lowercase).as_deref() {
            None | Some("yes" | "true" | "1") => false,
            Some("no" | "false" | "0") => true,
            Some(_) => return Err("The column allow_download takes yes or no.".to_owned()),
        };
        if let Some(text) = cell(Column::RecordedAt) {
            date_cells::apply(text, self.order, &mut video, self.remarks)?;
        }
        if let Some(text) = cell(Column::Captions) {
            video.captions = self.captions(row.number, text, &video.file)?;
        }
        video.fit_limits(self.remarks);
        let owned = |column| cell(column).map(str::to_owned);
        let cells = TableRow {
            old_id: owned(Column::OldId),
            owner: owned(Column::Owner),
            collection: owned(Column::Collection),
            visibility: Some(self.visibility(row, &video.file)),
            groups: owned(Column::Groups),
            ..TableRow::default()
        };
        Ok(PlannedRow { video, cells })
    }

    fn visibility(&mut self, row: &Row, file: &SourceFile) -> String {
        let has_groups = self.sheet.cell(row, Column::Groups).is_some();
        let Some(word) = self.sheet.cell(row, Column::Visibility) else {
            if has_groups || self.defaults.visibility == Visibility::Private {
                return enum_name(&Visibility::Private);
            }
            if !self.sheet.is_fully_read(row) {
                let reason =
                    "It lacks cells, or has some in unknown columns. They may limit its audience, so it is private.";
                self.remarks.note(file, reason);
                return enum_name(&Visibility::Private);
            }
            return enum_name(&self.defaults.visibility);
        };
        if has_groups && ["public", "unlisted", "internal"].contains(&word.to_lowercase().as_str()) {
            self.remarks.note(file, "It is not private, so its groups do not limit who can watch it.");
        }
        word.to_owned()
    }

    fn captions(&mut self, number: usize, cell: &str, video: &SourceFile) -> Result<Vec<PlannedCaption>, String> {
        let mut captions: Vec<PlannedCaption> = Vec::new();
        for part in cell.lines() {
            // The name of a file can contain a separator.
            let is_one = self.files.find(with_language(part).1, self.remarks).is_some();
            let names: Vec<&str> = if is_one { vec![part] } else { items(part).collect() };
            for (language, name) in names.into_iter().map(with_language) {
                let file = self.files.get(number, name, self.remarks)?;
                let mut caption = caption_files::of_video(video, file, &self.defaults.language);
                caption.language = language.unwrap_or(caption.language);
                let is_alike = |other: &PlannedCaption| other.file.exists() && other.language == caption.language;
                if caption.file.exists() && captions.iter().any(is_alike) {
                    return Err("Two of its captions have the same language. Name it, as in de=talk.srt.".to_owned());
                }
                captions.push(caption);
            }
        }
        Ok(captions)
    }
}

/// Splits `de=talk.srt`.
fn with_language(item: &str) -> (Option<Language>, &str) {
    let split = item.split_once('=').and_then(|(tag, name)| Some((Some(tag.trim().parse().ok()?), name.trim())));
    split.unwrap_or((None, item))
}

fn items(cell: &str) -> impl Iterator<Item = &str> {
    cell.split(LIST_SEPARATORS).map(str::trim).filter(|item| !item.is_empty())
}
