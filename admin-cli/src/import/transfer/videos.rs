//! Uploads the videos that the server does not have yet, and their captions.

use std::{
    collections::HashSet,
    io::{self, Read},
};

use bytes::Bytes;
use triton_api::{
    BlobHash, Language, VideoId,
    rest::{
        caption::{CAPTION_BYTES_MAX, CaptionKind, CaptionOrigin},
        library::{FileIdentity, HASHED_PART_BYTES, PART_HASHES_MAX},
        video::{Video, VideoPatch, VideoQuery, VideoState},
    },
};
use triton_client::UploadDetails;

use super::{StepError, Transfer, history::Step, if_found};
use crate::{
    commands::audience_flags::who_can_watch,
    failure::Failure,
    import::{
        files::SourceFile,
        formats::is_in_period,
        plan::{PlannedCaption, PlannedVideo, SDH_ENDING, narrower},
        report::{Outcome, VideoLine},
    },
};

/// A video that is on the server, or that a dry run would upload.
#[derive(Debug)]
pub(super) struct Arrival {
    pub(super) outcome: Outcome,
    /// `None` if a dry run would upload it.
    pub(super) video: Option<Video>,
}

impl Transfer<'_> {
    /// Returns `None` if the video is left out.
    pub(super) async fn import_video(&mut self, planned: &PlannedVideo) -> Result<Option<Arrival>, Failure> {
        let result = self.find_or_upload(planned).await;
        let Some(arrival) = self.unless_refused(&planned.file, result)?.flatten() else { return Ok(None) };
        self.report.videos.push(VideoLine::new(planned, arrival.outcome, arrival.video.as_ref()));
        let Some(video) = &arrival.video else { return Ok(Some(arrival)) };
        let exceeds_plan = |visibility| narrower(planned.visibility, visibility) != visibility;
        let is_wider = exceeds_plan(video.visibility);
        if is_wider || video.audience.as_ref().is_some_and(|audience| exceeds_plan(audience.visibility)) {
            let reason = "Its video is already there, and keeps a wider audience than this import would give it. \
                          `tritonctl video edit ID --visibility private --no-collection` hides it.";
            let source = format!("{}: {} {}", planned.file, video.id, who_can_watch(video.audience.as_ref()));
            self.report.remarks.note(source.trim_end(), reason);
        }
        if video.state == VideoState::Failed {
            let reason = video.reason.as_deref().unwrap_or_default();
            self.report
                .remarks
                .error(&planned.file, format!("It is uploaded, but its processing has failed. {reason}"));
        } else if video.can_manage && !self.report.dry_run {
            for caption in &planned.captions {
                if self.was_main_track(planned, video, caption) {
                    continue;
                }
                // People publish plain files after their import, and add captions to the folder later.
                if is_wider
                    && planned.listed_as.is_some()
                    && video.captions.iter().all(|own| own.automatic || own.language != caption.language)
                {
                    self.report.remarks.note(
                        &caption.file,
                        "Its video is already there with a wider audience. Add the captions yourself.",
                    );
                    continue;
                }
                let result = self.add_captions(video, caption).await;
                self.unless_refused(&caption.file, result)?;
            }
        }
        Ok(Some(arrival))
    }

    async fn find_or_upload(&mut self, planned: &PlannedVideo) -> Result<Option<Arrival>, StepError> {
        let file = &planned.file;
        let start = first_hash(file)?;
        let step = Step::Upload(file.len_bytes, start);
        let earlier: Option<VideoId> = self.history.result(step);
        let (outcome, mut video) = match self.find(file, start, earlier).await? {
            Some(video) => (Outcome::Present, video),
            None if self.is_deleted(earlier).await? => {
                self.report.remarks.note(file, "Its video was deleted after an earlier import, and can be restored.");
                return Ok(None);
            }
            None if self.is_replaced(earlier, file.len_bytes, start).await? => {
                self.report.remarks.note(file, "Its video has another file now. Upload it yourself if you need both.");
                return Ok(None);
            }
            None if self.report.dry_run => return Ok(Some(Arrival { outcome: Outcome::New, video: None })),
            None => (Outcome::New, self.upload(file, &self.details(planned), start).await?),
        };
        if earlier != Some(video.id) {
            self.finish_details(planned, outcome, &mut video).await?;
        }
        self.history.add(step, video.id)?;
        Ok(Some(Arrival { outcome, video: Some(video) }))
    }

    /// Sets the details that an upload cannot carry.
    pub(super) async fn finish_details(
        &mut self,
        planned: &PlannedVideo,
        outcome: Outcome,
        video: &mut Video,
    ) -> Result<(), StepError> {
        let file = &planned.file;
        if outcome == Outcome::Present && !video.title.split_whitespace().eq(planned.title.split_whitespace()) {
            self.report.remarks.note(file, "You already have this file as a video, which keeps its title and details.");
        }
        if planned.downloads_off && !self.report.dry_run {
            let patch = VideoPatch { allow_download: Some(false), ..VideoPatch::default() };
            self.patiently(async || self.session.client.edit(video.id, &patch, None).await).await?;
        }
        if outcome == Outcome::New || video.recorded_at.is_none() {
            self.fit_date(planned, video).await?;
        }
        Ok(())
    }

    /// A year or month only replaces the time that the server has found if that lies outside of it.
    async fn fit_date(&self, planned: &PlannedVideo, video: &mut Video) -> Result<(), StepError> {
        let Some(period) = planned.recorded_in.as_deref() else { return Ok(()) };
        let fits = video.recorded_at.is_some_and(|time| is_in_period(time, period));
        if !fits && video.can_manage && !self.report.dry_run {
            let patch = VideoPatch { recorded_at: Some(planned.recorded_at), ..VideoPatch::default() };
            self.patiently(async || self.session.client.edit(video.id, &patch, None).await).await?;
            video.recorded_at = planned.recorded_at;
        }
        Ok(())
    }

    /// The caller's video with this file. The whole file is only read if a video has its size and its first part.
    pub(super) async fn find(
        &self,
        file: &SourceFile,
        start: BlobHash,
        earlier: Option<VideoId>,
    ) -> Result<Option<Video>, StepError> {
        let mut identity = FileIdentity { len_bytes: file.len_bytes, part_hashes: vec![start] };
        loop {
            let mut videos = self.patiently(async || self.session.client.find_file(&identity).await).await?.items;
            videos.retain(|video| Some(video.id) == earlier || video.is_own);
            // Two rows with their own old ids may have the same file.
            videos.retain(|video| !self.is_of_table || video.old_id.is_none());
            if videos.is_empty() || identity.part_hashes.len() > 1 || file.len_bytes <= HASHED_PART_BYTES {
                return Ok(videos.into_iter().max_by_key(|video| Some(video.id) == earlier));
            }
            identity.part_hashes = part_hashes(file, PART_HASHES_MAX)?;
        }
    }

    /// Returns true if the video is in the trash. Only the list of deleted videos shows that.
    async fn is_deleted(&mut self, id: Option<VideoId>) -> Result<bool, StepError> {
        let Some(id) = id else { return Ok(false) };
        if self.trash.is_none() {
            let mut query = VideoQuery { all: true, deleted: true, limit: Some(100), ..VideoQuery::default() };
            let mut trash = HashSet::new();
            loop {
                let page = self.patiently(async || self.session.client.videos(&query).await).await?;
                trash.extend(page.items.iter().map(|video| video.id));
                query.cursor = page.next_cursor;
                if query.cursor.is_none() {
                    break;
                }
            }
            self.trash = Some(trash);
        }
        Ok(self.trash.as_ref().is_some_and(|trash| trash.contains(&id)))
    }

    /// The history confuses files with the same size and first part, so the video's file must differ in one of them.
    async fn is_replaced(&self, id: Option<VideoId>, len_bytes: u64, start: BlobHash) -> Result<bool, StepError> {
        let Some(id) = id else { return Ok(false) };
        let identity = FileIdentity { len_bytes, part_hashes: vec![start] };
        let alike = self.patiently(async || self.session.client.find_file(&identity).await).await?.items;
        let video = self.patiently(async || if_found(self.session.client.video(id).await)).await?;
        Ok(video.is_some_and(|video| video.original_bytes != len_bytes || (video.can_manage && alike.is_empty())))
    }

    pub(super) fn details(&self, planned: &PlannedVideo) -> UploadDetails {
        UploadDetails {
            title: Some(planned.title.clone()),
            description: Some(planned.description.clone()),
            visibility: Some(planned.visibility),
            tags: planned.tags.clone(),
            recorded_at: planned.recorded_at.filter(|_| planned.recorded_in.is_none() || !self.can_manage),
            is_bulk: true,
            ..UploadDetails::default()
        }
    }

    /// Returns true for captions for the deaf that release 0.2.0 has imported under their plain language.
    fn was_main_track(&self, planned: &PlannedVideo, video: &Video, caption: &PlannedCaption) -> bool {
        let plain = caption.language.as_str().strip_suffix(SDH_ENDING).and_then(|tag| tag.parse::<Language>().ok());
        plain.filter(|plain| planned.captions.iter().all(|other| other.language != *plain)).is_some_and(|plain| {
            let mut uploaded =
                video.captions.iter().filter(|own| own.origin == CaptionOrigin::Uploaded && !own.automatic);
            self.history.has(Step::Captions(video.id, &plain))
                || uploaded.any(|own| own.language == plain && own.kind == CaptionKind::Captions)
        })
    }

    pub(super) async fn add_captions(&mut self, video: &Video, caption: &PlannedCaption) -> Result<(), StepError> {
        let PlannedCaption { file, language, query } = caption;
        let step = Step::Captions(video.id, language);
        let mut uploaded = video.captions.iter().filter(|own| own.origin == CaptionOrigin::Uploaded && !own.automatic);
        let is_there = uploaded.any(|own| own.language == *language);
        if !is_there && !self.history.has(step) {
            if video.cuts.is_some() || video.files.as_ref().is_some_and(|files| files.replacement.is_some()) {
                self.report.remarks.note(file, "Its video is cut or is getting another file. Add captions that fit.");
                return Ok(());
            }
            let content = Bytes::from(file.content(CAPTION_BYTES_MAX)?);
            let put = async || self.session.client.put_captions(video.id, language, query, content.clone()).await;
            for warning in self.patiently(put).await?.warnings {
                self.report.remarks.note(file, warning);
            }
        }
        Ok(self.history.add(step, video.id)?)
    }
}

pub(super) fn first_hash(file: &SourceFile) -> Result<BlobHash, StepError> {
    part_hashes(file, 1)?.pop().ok_or_else(|| StepError::Refused("The file is empty.".to_owned()))
}

/// The hashes of the first parts of a file.
fn part_hashes(file: &SourceFile, count_max: usize) -> io::Result<Vec<BlobHash>> {
    file.read(|content| {
        let (mut hashes, mut part) = (Vec::new(), Vec::new());
        while hashes.len() < count_max && content.take(HASHED_PART_BYTES).read_to_end(&mut part)? > 0 {
            hashes.push(BlobHash::of(&part));
            part.clear();
        }
        Ok(hashes)
    })
}
