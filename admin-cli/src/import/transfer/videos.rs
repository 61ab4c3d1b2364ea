//! Uploads the videos that the server does not have yet, and their captions.

use bytes::Bytes;
use triton_api::{
    Language,
    rest::{
        caption::{CAPTION_BYTES_MAX, CaptionKind, CaptionOrigin},
        video::{Video, VideoPatch, VideoState},
    },
};
use triton_client::UploadDetails;

use super::{StepError, Transfer, history::Step, known_files::WantedFile};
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
        let wanted = WantedFile::of(file)?;
        let step = Step::Upload(file.len_bytes, wanted.start);
        let of_same_file = self.history.result(Step::File(file.stamp()));
        let earlier = of_same_file.or_else(|| self.history.result(step));
        let wanted = WantedFile { earlier, is_unchanged: of_same_file.is_some(), ..wanted };
        let (outcome, mut video) = if let Some(video) = self.find(wanted).await? {
            (Outcome::Present, video)
        } else if let Some(reason) = self.removal(wanted).await? {
            self.report.remarks.note(file, reason);
            return Ok(None);
        } else if self.report.dry_run {
            return Ok(Some(Arrival { outcome: Outcome::New, video: None }));
        } else {
            (Outcome::New, self.upload(wanted, &self.details(planned)).await?)
        };
        if earlier != Some(video.id) {
            self.finish_details(planned, outcome, &mut video).await?;
        }
        self.history.add(step, video.id)?;
        self.history.add(Step::File(file.stamp()), video.id)?;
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

    pub(super) fn details(&self, planned: &PlannedVideo) -> UploadDetails {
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
