//! Decides which files of a video a person gets. Pure.
//!
//! An original can contain more than the player shows, such as the place of the recording, or scenes that were trimmed off. So
//! viewers get the renditions, unless somebody offers them the original.

use triton_api::{
    Generation, ProblemType, Refusal,
    rest::video::{DownloadChoice, DownloadQuality, Rendition},
};
use triton_records::{Download, Media, Published, VideoRecord};

/// The standing of somebody who may download a video.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Right {
    Viewer,
    /// Gets the original unless it is cut. A manager has this right with a token that only reads, or with a grant.
    UncutOriginal,
    Manager,
}

/// A file of a video.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Choice {
    Original,
    Renditions(Selection),
}

/// All audio renditions of a generation, and at most one of its video renditions.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(crate) struct Selection {
    pub(crate) generation: Generation,
    pub(crate) video: Option<String>,
    /// An estimate, because only the index of the file has its exact size.
    pub(crate) size_bytes: u64,
}

/// The file with this quality. The default is the original if the right includes it.
pub(crate) fn choose(video: &VideoRecord, right: Right, quality: Option<DownloadQuality>) -> Result<Choice, Refusal> {
    let has_original = gets_original(video, right);
    let is_lost = video.has_lost_file(&video.original);
    if is_lost && (quality == Some(DownloadQuality::Original) || finished(video).is_none()) {
        return Err(Refusal::new(ProblemType::NotFound, Media::LOST_ORIGINAL));
    }
    let pixels_max = match quality {
        None | Some(DownloadQuality::Original) if has_original => {
            return video.check_has_original().map(|()| Choice::Original);
        }
        Some(DownloadQuality::Original) => {
            let detail = "The owner does not offer the original of this video. Choose another quality.";
            return Err(Refusal::new(ProblemType::Forbidden, detail));
        }
        None | Some(DownloadQuality::Best) => Some(u32::MAX),
        Some(DownloadQuality::UpTo(pixels)) => Some(pixels),
        Some(DownloadQuality::Audio) => None,
    };
    let detail = "The video is not complete yet. Download it when it is ready.";
    let published = &finished(video).ok_or_else(|| Refusal::new(ProblemType::Conflict, detail))?;
    let rendition = pixels_max.and_then(|pixels_max| {
        ladder(published).find(|one| short_side(one) <= pixels_max).or_else(|| ladder(published).last())
    });
    if rendition.is_none() && audio(published).next().is_none() {
        return Err(Refusal::new(ProblemType::NotFound, "The video has no sound."));
    }
    Ok(Choice::Renditions(selection(published, rendition)))
}

/// All files that a person with this right can have: the sizes from the best one down, the sound alone, and the original.
pub(crate) fn choices(video: &VideoRecord, right: Right) -> Vec<DownloadChoice> {
    let mut choices = Vec::new();
    if let Some(published) = &finished(video) {
        let sizes = ladder(published).map(|one| (DownloadQuality::UpTo(short_side(one)), Some(one)));
        let sound = audio(published).next().map(|_| (DownloadQuality::Audio, None));
        for (quality, rendition) in sizes.chain(sound) {
            choices.push(DownloadChoice { quality, size_bytes: selection(published, rendition).size_bytes });
        }
        choices.dedup_by_key(|choice| choice.quality);
    }
    if gets_original(video, right) && video.check_has_original().is_ok() {
        choices.push(DownloadChoice { quality: DownloadQuality::Original, size_bytes: video.original.len_bytes });
    }
    choices
}

pub(crate) fn gets_original(video: &VideoRecord, right: Right) -> bool {
    let is_uncut = video.shown_download() == Some(Download::Original);
    match right {
        _ if video.has_lost_file(&video.original) => false,
        Right::Viewer => is_uncut && video.offers_original() && !video.has_pending_edit(),
        Right::UncutOriginal => is_uncut,
        Right::Manager => true,
    }
}

/// The generation that plays, if it covers the whole video, and has lost no sound.
fn finished(video: &VideoRecord) -> Option<Published> {
    let tracks = audio(video.published.as_ref()?).count();
    let is_whole =
        |one: &Published| one.growing_since.is_none() && !video.plays_broadcast() && audio(one).count() == tracks;
    video.playing().filter(is_whole)
}

/// The H.264 renditions, best first. Many programs cannot play AV1.
fn ladder(published: &Published) -> impl Iterator<Item = &Rendition> {
    published.renditions.iter().filter(|rendition| rendition.codecs.starts_with("avc"))
}

fn audio(published: &Published) -> impl Iterator<Item = &Rendition> {
    published.renditions.iter().filter(|rendition| rendition.width == 0)
}

fn short_side(rendition: &Rendition) -> u32 {
    rendition.width.min(rendition.height)
}

fn selection(published: &Published, video: Option<&Rendition>) -> Selection {
    let bitrate_bps: u64 = audio(published).chain(video).map(|rendition| rendition.bitrate_bps).sum();
    Selection {
        generation: published.generation,
        video: video.map(|rendition| rendition.name.clone()),
        size_bytes: bitrate_bps.saturating_mul(published.duration_ms) / 8000,
    }
}
