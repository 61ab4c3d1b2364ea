//! Gives uploaded videos the owner, the audience and the collection of their row in a table.
//!
//! Records lead from the old id and from the file of a row to its video, and the video remembers the finished steps. So
//! any machine can repeat an import. Each step happens once, and none after somebody has changed the file or who may watch.

mod known_rows;
mod named_collections;
pub(crate) mod routes;
mod row_steps;

use triton_accounts::{Identity, KnownGroups};
use triton_api::{
    BlobHash, ProblemType, VideoId,
    rest::{
        table_import::{ImportedRow, TableImport, TableRow},
        video::{VideoState, Visibility},
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, decide},
    store::Stored,
};
use triton_records::VideoRecord;

use self::{known_rows::Known, named_collections::Titles, row_steps::Draft};
use crate::library::{
    Library,
    access::{Authorized, Own, Permit},
    videos::duplicates,
};

/// One request.
struct Import<'a> {
    app: &'a Library,
    caller: &'a Identity,
    request: &'a TableImport,
    groups: KnownGroups,
    titles: Titles,
}

/// Applies the rows in order. A refused row does not stop the others.
async fn run(app: &Library, caller: &Identity, request: &TableImport) -> Result<Vec<ImportedRow>, ApiError> {
    let groups = KnownGroups::of(&app.accounts).await?;
    let import = Import { app, caller, request, groups, titles: Titles::default() };
    let mut results = Vec::with_capacity(request.rows.len());
    for row in &request.rows {
        results.push(match decide(&*app.journal, || Box::pin(import.decide_row(row))).await {
            Ok(result) => result,
            Err(error) => ImportedRow { refusal: Some(reason_of(error)?), ..ImportedRow::default() },
        });
    }
    Ok(results)
}

impl Import<'_> {
    async fn decide_row(&self, row: &TableRow) -> Result<(ImportedRow, Option<Change>), ApiError> {
        let keys = self.keys_of(row).await?;
        let has_only_fingerprint = row.fingerprint.is_some() && row.content_hash.is_none();
        if self.request.compares_content && has_only_fingerprint && keys.has_candidate() {
            return Ok((ImportedRow { needs_content_hash: true, ..ImportedRow::default() }, None));
        }
        let stored = match (keys.look_up(row, self.request.include_deleted)?, row.video_id) {
            (Known::Video(stored), _) => *stored,
            (Known::Deleted(id), _) => {
                return Ok((ImportedRow { video_id: Some(id), is_deleted: true, ..ImportedRow::default() }, None));
            }
            (Known::New { old_id_of_file }, None) => {
                return Ok((ImportedRow { old_id_of_file, ..self.preview(row).await? }, None));
            }
            (Known::New { .. }, Some(id)) => self.uploaded_video(id).await?,
        };
        let before = &stored.value;
        // A creator may have given the video away since.
        if Permit::of_owner(self.caller, before, self.app.now()).is_err() {
            return Ok((ImportedRow { video_id: Some(before.id), ..ImportedRow::default() }, None));
        }
        let mut draft = Draft::of(before, self.request.dry_run);
        self.apply(row, &mut draft).await?;
        let Draft { mut video, mut progress, mut result, .. } = draft;
        if before.is_left_to_import(self.app.now()) {
            progress.leave(before, &video, self.app.now());
        }
        result.video_id = Some(video.id);
        result.captions.clone_from(&progress.captions);
        result.takes_captions = before.has_imported_file();
        result.failure = (video.state == VideoState::Failed).then(|| video.reason.clone().unwrap_or_default());
        video.import = Some(progress.clone());
        result.is_changed = video != *before;
        progress.content_hash = self.content_hash_of(row, before).await?;
        result.content_hash = progress.content_hash;
        video.import = Some(progress);
        if self.request.dry_run || video == *before {
            return Ok((result, None));
        }
        let change = keys.leading_to(video.id)?.put_video(&self.app.store, &stored, &mut video).await?;
        Ok((result, Some(change)))
    }

    /// The hash that the video keeps for the file of its row.
    async fn content_hash_of(&self, row: &TableRow, video: &VideoRecord) -> Result<Option<BlobHash>, ApiError> {
        if let Some(import) = &video.import {
            // The row's hash was only compared if the video still has its file.
            return Ok(import.content_hash.or(row.content_hash.filter(|_| video.has_imported_file())));
        }
        let stored = duplicates::content_hash(self.app, video).await?;
        if stored.zip(row.content_hash).is_some_and(|(stored, sent)| stored != sent) {
            return Err(ApiError::new(ProblemType::Conflict, "This video has another file than the row."));
        }
        Ok(stored)
    }

    /// The video that the caller names for a new row.
    async fn uploaded_video(&self, id: VideoId) -> Result<Stored<VideoRecord>, ApiError> {
        let stored = Authorized::<Own>::of(self.app, self.caller, id).await?.video;
        stored.value.check_received()?;
        if stored.value.import.is_some() {
            return Err(ApiError::new(ProblemType::Conflict, "This video belongs to another row."));
        }
        if stored.value.access.is_owned_by_other_than(self.caller.user_id()) {
            return Err(ApiError::new(ProblemType::Conflict, "A row can only take a video of your own."));
        }
        Ok(stored)
    }

    /// The result that a row will have after its upload.
    async fn preview(&self, row: &TableRow) -> Result<ImportedRow, ApiError> {
        let mut video = VideoRecord::uploading(VideoId::generate(), self.caller.user_id(), "", self.app.now());
        video.visibility = Visibility::Private;
        let mut draft = Draft::of(&video, true);
        self.apply(row, &mut draft).await?;
        Ok(draft.result)
    }
}

/// The text of an error that concerns only one row. Other errors fail the request.
fn reason_of(error: ApiError) -> Result<String, ApiError> {
    use ProblemType::{Conflict, Forbidden, InsufficientStorage, NotFound, Unprocessable};
    if matches!(error.kind(), Conflict | Forbidden | InsufficientStorage | NotFound | Unprocessable) {
        return Ok(error.detail().to_owned());
    }
    Err(error)
}
