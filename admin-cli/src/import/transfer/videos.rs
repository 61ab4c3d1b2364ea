//! Uploads the videos that the server does not have yet, and their captions.

use bytes::Bytes;
use triton_api::{
    Language,
    rest::{
        caption::{CAPTION_BYTES_MAX, CaptionKind, CaptionOrigin},
        video::{Video, VideoPatch, VideoState},
    },
};
use triton_client::{UploadDetails, UploadTarget};

use super::{StepError, Transfer, history::Step, known_files::Known};
use crate::{
    commands::audience_flags::who_can_watch,
    failure::Failure,
    import::{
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
        let is_wider = narrower(planned.visibility, video.visibility) != video.visibility;
        if has_wider_audience(planned, video) {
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

    /// The one way of a file to the server, from a folder, a table or a watched folder. Returns `None` if it is left out.
    pub(super) async fn find_or_upload(&mut self, planned: &PlannedVideo) -> Result<Option<Arrival>, StepError> {
        let file = &planned.file;
        let wanted = self.wanted(file)?;
        let remembered = self.history.result(Step::File(file.stamp()));
        let mut earlier = wanted.earlier;
        let (outcome, mut video) = match self.look_up_recording(planned, wanted).await? {
            Known::Present(video) => (Outcome::Present, *video),
            Known::LeftOut(video, reason) => {
                self.report.remarks.note(file, reason);
                if remembered != Some(video) {
                    self.remember_recording(planned, video, false)?;
                }
                return Ok(None);
            }
            _ if self.report.dry_run => return Ok(Some(Arrival { outcome: Outcome::New, video: None })),
            Known::Incomplete(video) => {
                earlier = Some(video);
                let replaced = self.upload(wanted, UploadTarget::Replacement { video, watch_again: false }).await?;
                self.report.remarks.note(file, "Its video had only a part of this recording, and gets this file now.");
                (Outcome::New, replaced)
            }
            Known::New => (Outcome::New, self.upload(wanted, UploadTarget::NewVideo(&self.details(planned))).await?),
        };
        if earlier != Some(video.id) {
            self.finish_details(planned, outcome, &mut video).await?;
        }
        if outcome == Outcome::New || remembered != Some(video.id) {
            let has_file = outcome == Outcome::New || video.original_bytes == file.len_bytes;
            self.remember_recording(planned, video.id, has_file)?;
        }
        Ok(Some(Arrival { outcome, video: Some(video) }))
    }

    /// Sets the details that an upload cannot carry.
    async fn finish_details(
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

    fn details(&self, planned: &PlannedVideo) -> UploadDetails {
        UploadDetails {
            title: Some(planned.title.clone()),
            description: Some(planned.description.clone()),
            visibility: Some(planned.visibility),
            tags: planned.tags.clone(),
            recorded_at: planned.recorded_at.filter(|_| planned.recorded_in.is_none() || !self.can_manage),
            is_bulk: true,
            encode: self.report.encode,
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

/// Returns true if the video, its home or a loan has a wider visibility than the import would give it.
pub(super) fn has_wider_audience(planned: &PlannedVideo, video: &Video) -> bool {
    let exceeds_plan = |visibility| narrower(planned.visibility, visibility) != visibility;
    exceeds_plan(video.visibility) || video.audience.as_ref().is_some_and(|audience| exceeds_plan(audience.visibility))
}
