//! Carries out a table. Each file is uploaded as a private video, and the server then applies its row.

use std::collections::{HashMap, HashSet};

use triton_api::{
    BlobHash,
    rest::{
        account::folded_name,
        table_import::{ImportedPlace, ImportedRow, REQUEST_ROWS_MAX, TableImport, TableRow},
        video::{Video, Visibility},
    },
};

use super::{OLD_SERVER, StepError, Transfer, history::Step, if_found, videos::Arrival};
use crate::{
    connection::Session,
    failure::Failure,
    import::{
        by_table::PlannedRow,
        files::SourceFile,
        plan::{Remarks, narrower},
        report::{CollectionLine, Outcome, Report, VideoLine},
    },
    table::plain,
};

const MISSING: &str = "There is no such file. Its path begins at the folder of the table.";

pub(in crate::import) async fn run(
    session: &Session,
    rows: &[PlannedRow],
    include_deleted: bool,
    report: &mut Report,
) -> Result<(), Failure> {
    let total_bytes = rows.iter().map(|row| row.video.file.len_bytes).sum();
    let transfer =
        Transfer { is_of_table: true, include_deleted, ..Transfer::open(session, total_bytes, report).await? };
    let old_ids = rows.iter().filter_map(|row| row.cells.old_id.as_deref()).collect();
    let mut run = TableRun { transfer, old_ids, files: HashMap::new(), collections: HashMap::new() };
    let result = run.all(rows).await;
    run.transfer.bar.finish_and_clear();
    result
}

struct TableRun<'a> {
    transfer: Transfer<'a>,
    old_ids: HashSet<&'a str>,
    /// The rows so far, by the fingerprints of their files.
    files: HashMap<BlobHash, Vec<&'a PlannedRow>>,
    /// The index in the report for each owner and title.
    collections: HashMap<[String; 2], usize>,
}

impl<'a> TableRun<'a> {
    async fn all(&mut self, rows: &'a [PlannedRow]) -> Result<(), Failure> {
        self.transfer.check_scopes(true).await?;
        let mut done_bytes = 0;
        let numbered: Vec<(&PlannedRow, usize)> = rows.iter().zip(1..).collect();
        for batch in numbered.chunks(REQUEST_ROWS_MAX) {
            let mut accepted = Vec::new();
            for &(row, number) in batch {
                let cells = self.with_fingerprint(row);
                accepted
                    .extend(self.transfer.unless_refused(&row.video.file, cells)?.map(|cells| (row, number, cells)));
            }
            let answers = self.send(accepted.iter().map(|(.., cells)| cells.clone()).collect()).await?;
            for ((row, number, cells), answer) in accepted.into_iter().zip(answers) {
                let count = format!("{number} of {}", rows.len());
                self.transfer.bar.set_message(count.clone());
                let result = self.import_row(row, cells, answer).await;
                let outcome = self.transfer.unless_refused(&row.video.file, result)?;
                if outcome == Some(Outcome::New) && !self.transfer.report.dry_run {
                    self.transfer.note(&format!("{count} uploaded: {}", plain(&row.video.title)));
                }
                done_bytes += row.video.file.len_bytes;
                self.transfer.bar.set_position(done_bytes);
            }
        }
        Ok(())
    }

    fn with_fingerprint(&mut self, row: &'a PlannedRow) -> Result<TableRow, StepError> {
        let file = &row.video.file;
        let has_id = row.cells.old_id.is_some();
        if !file.exists() {
            return if has_id { Ok(row.cells.clone()) } else { refused(MISSING) };
        }
        if file.len_bytes == 0 {
            return refused("The file is empty.");
        }
        let fingerprint = file.fingerprint()?;
        for other in self.files.get(&fingerprint).into_iter().flatten() {
            let have_ids = has_id && other.cells.old_id.is_some();
            if !have_ids && self.transfer.content_hash(&other.video.file)? == self.transfer.content_hash(file)? {
                return refused("An earlier row has a copy of this file. Keep one row, or give each its own old_id.");
            }
        }
        self.files.entry(fingerprint).or_default().push(row);
        let content_hash = self.transfer.history.result(Step::Content(file.stamp()));
        Ok(TableRow { fingerprint: Some(fingerprint), content_hash, ..row.cells.clone() })
    }

    async fn send(&self, rows: Vec<TableRow>) -> Result<Vec<ImportedRow>, Failure> {
        let dry_run = self.transfer.report.dry_run;
        let include_deleted = self.transfer.include_deleted;
        let request = TableImport { rows, dry_run, include_deleted, compares_content: true };
        let client = &self.transfer.session.client;
        match self.transfer.patiently(async || if_found(client.import_rows(&request).await)).await {
            Ok(Some(page)) => Ok(page.items),
            Ok(None) => Err(Failure::Failed(OLD_SERVER.to_owned())),
            // Release 0.5.0 refuses the fields that it does not know.
            Err(StepError::Refused(reason)) => Err(Failure::Failed(format!("{reason} {OLD_SERVER}"))),
            Err(StepError::Fatal(failure)) => Err(failure),
        }
    }

    async fn send_one(&mut self, row: &PlannedRow, cells: TableRow) -> Result<ImportedRow, StepError> {
        let answer = self.send(vec![cells.clone()]).await?.pop().unwrap_or_default();
        self.with_final_answer(row, cells, answer).await
    }

    /// Reads the whole file if the server knows one with the same fingerprint.
    async fn with_final_answer(
        &mut self,
        row: &PlannedRow,
        cells: TableRow,
        mut answer: ImportedRow,
    ) -> Result<ImportedRow, StepError> {
        if answer.needs_content_hash {
            let content_hash = Some(self.transfer.content_hash(&row.video.file)?);
            answer = self.send(vec![TableRow { content_hash, ..cells }]).await?.pop().unwrap_or_default();
        }
        match answer.refusal {
            Some(reason) => Err(StepError::Refused(reason)),
            None => Ok(answer),
        }
    }

    /// Does the work that is left after the server's first answer.
    async fn import_row(
        &mut self,
        row: &PlannedRow,
        cells: TableRow,
        answer: ImportedRow,
    ) -> Result<Outcome, StepError> {
        let mut answer = self.with_final_answer(row, cells.clone(), answer).await?;
        let file = &row.video.file;
        let is_real = !self.transfer.report.dry_run;
        if answer.is_deleted {
            let reason = "Its video was deleted after an earlier import. Restore it from the trash. If it is no \
                          longer there, --include-deleted uploads it again.";
            self.remarks().note(file, reason);
            return Ok(Outcome::Present);
        }
        let mut outcome = Outcome::Present;
        let mut uploaded = None;
        if answer.video_id.is_some() {
            self.transfer.report.completed += usize::from(answer.is_changed);
        } else {
            self.check_new(row, &answer)?;
            outcome = Outcome::New;
            if is_real {
                let Some(done) = self.upload(row, cells.clone()).await? else { return Ok(Outcome::Present) };
                let arrival;
                (arrival, answer) = done;
                outcome = arrival.outcome;
                uploaded = arrival.video;
            }
        }
        self.report_row(row, outcome, &answer);
        if !file.exists() {
            self.remarks().note(file, "Its file is missing, but a video with its old_id is already there.");
            return Ok(outcome);
        }
        self.add_captions(row, cells, &answer, uploaded).await?;
        Ok(outcome)
    }

    fn check_new(&self, row: &PlannedRow, answer: &ImportedRow) -> Result<(), StepError> {
        if let Some(other) = answer.old_id_of_file.as_deref().filter(|other| !self.old_ids.contains(other)) {
            return refused(&format!(
                "This file was imported with the old_id {other}, which a spreadsheet may have changed. For a second \
                 video, put both rows into the table."
            ));
        }
        if row.video.file.exists() { Ok(()) } else { refused(MISSING) }
    }

    /// Returns `None` if the file is left out.
    async fn upload(&mut self, row: &PlannedRow, cells: TableRow) -> Result<Option<(Arrival, ImportedRow)>, StepError> {
        let file = &row.video.file;
        // An earlier run may have stopped right after the upload, or a recovery may have lost its records.
        let arrival = self.transfer.find_or_upload(&row.video).await?;
        let Some(Arrival { outcome, video: Some(video) }) = arrival else { return Ok(None) };
        let answer = self.send_one(row, TableRow { video_id: Some(video.id), ..cells }).await?;
        if let Some(content_hash) = answer.content_hash.filter(|_| answer.video_id == Some(video.id)) {
            self.transfer.history.add(Step::Content(file.stamp()), content_hash)?;
        }
        if outcome == Outcome::New && answer.video_id.is_some_and(|id| id != video.id) {
            // Another run has imported the row meanwhile.
            self.transfer.patiently(async || if_found(self.transfer.session.client.delete(video.id).await)).await?;
            return Ok(Some((Arrival { outcome: Outcome::Present, video: None }, answer)));
        }
        Ok(Some((Arrival { outcome, video: Some(video) }, answer)))
    }

    /// The server remembers each language, so no later run brings back captions that somebody has deleted.
    async fn add_captions(
        &mut self,
        row: &PlannedRow,
        mut cells: TableRow,
        answer: &ImportedRow,
        known: Option<Video>,
    ) -> Result<(), StepError> {
        for caption in row.video.captions.iter().filter(|caption| !answer.captions.contains(&caption.language)) {
            if !caption.file.exists() {
                self.remarks().error(&caption.file, MISSING);
                continue;
            }
            let Some(id) = answer.video_id else { continue };
            if !answer.takes_captions || is_wider(row, answer) {
                let reason = "Its video has another file or a wider audience now. Add the captions yourself.";
                self.remarks().note(&caption.file, reason);
            } else if !self.transfer.report.dry_run {
                // A request for a new video would move it forward in the queue.
                let video = match known.clone().filter(|known| known.id == id) {
                    Some(video) => video,
                    None => self.transfer.patiently(async || self.transfer.session.client.video(id).await).await?,
                };
                let result = self.transfer.add_captions(&video, caption).await;
                let added = self.transfer.unless_refused(&caption.file, result)?;
                cells.captions.extend(added.map(|()| caption.language.clone()));
            }
        }
        if !cells.captions.is_empty() {
            let content_hash = answer.content_hash;
            self.send_one(row, TableRow { content_hash, ..cells }).await?;
        }
        Ok(())
    }

    fn report_row(&mut self, row: &PlannedRow, outcome: Outcome, answer: &ImportedRow) {
        let file = &row.video.file;
        let mut line = VideoLine::new(&row.video, outcome, None);
        line.id = answer.video_id;
        line.old_id.clone_from(&row.cells.old_id);
        line.visibility = answer.visibility.unwrap_or(line.visibility);
        if answer.problems.is_empty() && outcome == Outcome::New {
            line.owner.clone_from(&row.cells.owner);
            line.groups.clone_from(&row.cells.groups);
        }
        let wait = if line.visibility == Visibility::Private { "The video stays private" } else { "The row waits" };
        self.transfer.report.videos.push(line);
        for problem in &answer.problems {
            self.remarks().error(file, format!("{problem} {wait} until a later run completes it."));
        }
        if let Some(reason) = &answer.failure {
            self.remarks().error(file, format!("It is uploaded, but its processing has failed. {reason}"));
        }
        if is_wider(row, answer) {
            let reason = "Its video is already there, and keeps a wider visibility than its row has. \
                          `tritonctl video edit ID --visibility private --no-collection` hides it.";
            let id = answer.video_id.map_or_default(|id| id.to_string());
            self.remarks().note(format!("{file}: {id}"), reason);
        }
        if answer.is_edited {
            let reason = "Somebody has changed its file, owner, audience or collection. So the row no longer applies.";
            self.remarks().note(file, reason);
        }
        if let Some(place) = answer.place {
            self.report_place(row, place);
        }
    }

    fn report_place(&mut self, row: &PlannedRow, place: ImportedPlace) {
        let title = row.cells.collection.clone().unwrap_or_default();
        let key = [row.cells.owner.as_deref().unwrap_or_default(), &title].map(folded_name);
        let lines = &mut self.transfer.report.collections;
        let index = *self.collections.entry(key).or_insert_with(|| {
            let outcome = if place.is_new { Outcome::New } else { Outcome::Present };
            let ImportedPlace { collection: id, visibility, .. } = place;
            lines.push(CollectionLine { outcome, id, title, visibility, added: 0, shortcuts: 0 });
            lines.len() - 1
        });
        lines[index].added += 1;
        if place.is_shortcut {
            lines[index].shortcuts += 1;
            let reason =
                "Its collection has further people. So it is only a shortcut there, and keeps its own audience.";
            self.remarks().note(&row.video.file, reason);
        }
    }

    fn remarks(&mut self) -> &mut Remarks {
        &mut self.transfer.report.remarks
    }
}

impl Transfer<'_> {
    fn content_hash(&mut self, file: &SourceFile) -> Result<BlobHash, StepError> {
        self.history.hash(Step::Content(file.stamp()), || Ok(file.hashes()?.content_hash()))
    }
}

fn is_wider(row: &PlannedRow, answer: &ImportedRow) -> bool {
    let word = row.cells.visibility.as_deref().unwrap_or_default().to_lowercase();
    let stated = serde_json::from_value(word.into()).unwrap_or(Visibility::Private);
    answer.visibility.is_some_and(|real| narrower(stated, real) != real)
}

fn refused<T>(reason: &str) -> Result<T, StepError> {
    Err(StepError::Refused(reason.to_owned()))
}
