//! Applies the cells of a row that no earlier run has applied.

use triton_api::{
    ProblemType, UserId,
    rest::{
        table_import::{ImportedRow, TableRow},
        video::{SharedWith, VideoPatch, VideoState, Visibility},
    },
};
use triton_http::ApiError;
use triton_records::{ImportRecord, ImportStep, VideoRecord};

use super::{Import, reason_of};
use crate::library::{collections::people, videos::details::CheckedPatch};

/// A video with the steps so far. Nothing of it is committed.
pub(super) struct Draft {
    pub(super) video: VideoRecord,
    pub(super) progress: Box<ImportRecord>,
    pub(super) result: ImportedRow,
    /// True if no collection may be created or changed.
    is_preview: bool,
}

impl Draft {
    pub(super) fn of(video: &VideoRecord, is_preview: bool) -> Self {
        let mut progress = video.import.clone().unwrap_or_default();
        if video.import.is_none() {
            progress.file = Some(video.file_id());
        }
        Self { video: video.clone(), progress, result: ImportedRow::default(), is_preview }
    }

    /// Notes a problem of the row, after which its video stays private.
    fn unless_problem<T>(&mut self, result: Result<T, ApiError>) -> Result<Option<T>, ApiError> {
        match result {
            Ok(value) => return Ok(Some(value)),
            Err(error) => self.result.problems.push(reason_of(error)?),
        }
        Ok(None)
    }
}

impl Import<'_> {
    pub(super) async fn apply(&self, row: &TableRow, draft: &mut Draft) -> Result<(), ApiError> {
        let progress = &mut draft.progress;
        progress.old_id = progress.old_id.take().or_else(|| row.old_id.clone());
        progress.fingerprint = progress.fingerprint.or(row.fingerprint);
        progress.add_captions(&row.captions);
        let due = due_cells(row, progress);
        if draft.video.is_left_to_import(self.app.now()) {
            self.check_meant(row, draft, due != TableRow::default()).await?;
            self.apply_owner(row, draft).await?;
            self.apply_audience(&due_cells(row, &draft.progress), draft).await?;
        } else {
            draft.result.is_edited = due != TableRow::default();
        }
        draft.result.visibility = Some(draft.video.visibility);
        Ok(())
    }

    /// Refuses a row that may mean another video, such as one from the table of another platform.
    async fn check_meant(&self, row: &TableRow, draft: &Draft, has_due_cells: bool) -> Result<(), ApiError> {
        let conflict = |detail| Err(ApiError::new(ProblemType::Conflict, detail));
        if has_due_cells && row.fingerprint.is_none() && draft.progress.fingerprint.is_some() {
            return conflict("Its file is missing. Only that shows that the video with this old_id is the right one.");
        }
        if !draft.progress.has(ImportStep::Owner) {
            return Ok(());
        }
        let has_other_owner = match self.named_owner(row).await? {
            Some(owner) => draft.video.access.owner != Some(owner),
            None => has_due_cells && row.old_id.is_none(),
        };
        if has_other_owner {
            return conflict("It was imported for another owner. Edit that video, or give both rows an old_id.");
        }
        Ok(())
    }

    async fn named_owner(&self, row: &TableRow) -> Result<Option<UserId>, ApiError> {
        match self.app.accounts.ids_of(row.owner.as_slice()).await {
            Ok(mut ids) => Ok(ids.pop()),
            Err(error) => reason_of(error).map(|_| None),
        }
    }

    /// The owner gets the video even if its audience is unknown, and can then share it.
    async fn apply_owner(&self, row: &TableRow, draft: &mut Draft) -> Result<(), ApiError> {
        let Some(name) = row.owner.as_ref().filter(|_| !draft.progress.has(ImportStep::Owner)) else { return Ok(()) };
        if !self.caller.is_admin() && self.named_owner(row).await? != self.caller.user_id() {
            return Err(self.caller.refusal("Only administrators may import videos for other people."));
        }
        let Some(mut video) = draft.unless_problem(self.with_owner(&draft.video, name).await)? else { return Ok(()) };
        // An earlier run has put it into a collection of the importer.
        if video.access.owner != draft.video.access.owner && row.collection.is_some() {
            video.collection = None;
            draft.progress.reopen(ImportStep::Collection);
        }
        draft.video = video;
        draft.progress.finish(ImportStep::Owner);
        Ok(())
    }

    async fn apply_audience(&self, due: &TableRow, draft: &mut Draft) -> Result<(), ApiError> {
        let visibility = draft.unless_problem(due.visibility.as_deref().map(visibility_of).transpose())?.flatten();
        let shared_with = draft.unless_problem(due.groups.as_deref().map(|cell| self.groups_of(cell)).transpose())?;
        if !draft.result.problems.is_empty() {
            return Ok(());
        }
        let patch = VideoPatch { visibility, shared_with: shared_with.flatten(), ..VideoPatch::default() };
        let has_audience = patch != VideoPatch::default();
        let Some(mut video) = draft.unless_problem(self.with_audience(&draft.video, patch).await)? else {
            return Ok(());
        };
        if let Some(title) = &due.collection {
            let place = self.place(&mut video, title, draft.is_preview).await;
            let Some(place) = draft.unless_problem(place)? else { return Ok(()) };
            draft.result.place = Some(place);
            draft.progress.finish(ImportStep::Collection);
        }
        draft.video = video;
        if has_audience {
            draft.progress.finish(ImportStep::Audience);
        }
        Ok(())
    }

    async fn with_owner(&self, video: &VideoRecord, name: &str) -> Result<VideoRecord, ApiError> {
        // A preview has no file yet that could count against a quota.
        if video.state == VideoState::Uploading {
            let mut video = video.clone();
            video.access.owner = Some(people::creator(self.app, name).await?);
            return Ok(video);
        }
        self.patched(video, VideoPatch { owner: Some(name.to_owned()), ..VideoPatch::default() }).await
    }

    async fn with_audience(&self, video: &VideoRecord, patch: VideoPatch) -> Result<VideoRecord, ApiError> {
        if video.state != VideoState::Uploading {
            return self.patched(video, patch).await;
        }
        // A patch would list all groups again for each row of a preview.
        let mut video = video.clone();
        video.visibility = patch.visibility.unwrap_or(video.visibility);
        video.access.groups = patch.shared_with.unwrap_or_default().groups;
        Ok(video)
    }

    /// The list of changes gets no entries, because those of a large library would push out all others.
    async fn patched(&self, video: &VideoRecord, patch: VideoPatch) -> Result<VideoRecord, ApiError> {
        let patch = CheckedPatch::of(self.app, self.caller, patch, std::slice::from_ref(video)).await?;
        Ok(patch.apply(self.app, self.caller, video).await?.0)
    }

    fn groups_of(&self, cell: &str) -> Result<SharedWith, ApiError> {
        let unknown = |name| ApiError::new(ProblemType::Unprocessable, format!("There is no group {name:.80}."));
        Ok(SharedWith { users: Vec::new(), groups: self.groups.in_cell(cell).map_err(unknown)? })
    }
}

/// A video begins as a private one. So that word is no step, and a later run can still give an audience.
fn due_cells(row: &TableRow, progress: &ImportRecord) -> TableRow {
    let due = |step, cell: &Option<String>| if progress.has(step) { None } else { cell.clone() };
    TableRow {
        owner: due(ImportStep::Owner, &row.owner),
        visibility: due(ImportStep::Audience, &row.visibility).filter(|word| !word.eq_ignore_ascii_case("private")),
        groups: due(ImportStep::Audience, &row.groups),
        collection: due(ImportStep::Collection, &row.collection),
        ..TableRow::default()
    }
}

fn visibility_of(word: &str) -> Result<Visibility, ApiError> {
    let known = serde_json::from_value(word.to_lowercase().into()).ok().filter(|known| *known != Visibility::Unknown);
    known.ok_or_else(|| {
        let detail = format!("The visibility \"{word:.40}\" is not public, unlisted, internal or private.");
        ApiError::new(ProblemType::Unprocessable, detail)
    })
}
