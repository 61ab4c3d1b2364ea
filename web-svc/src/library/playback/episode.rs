//! The file that podcast apps get. They play few formats, and recognise them by the extension in the address.

use triton_api::rest::video::DownloadQuality;
use triton_records::VideoRecord;

use super::download_choice::{Choice, Right, choose, gets_original};

const M4A: (&str, &str) = ("m4a", "audio/x-m4a");
/// The extensions and media types of the uploads that apps get as audio.
const AUDIO_FORMATS: [(&str, &str); 2] = [("mp3", "audio/mpeg"), M4A];

/// A video as an episode of a podcast.
pub(crate) struct Episode {
    /// The last part of its address.
    pub(crate) name: String,
    pub(crate) media_type: &'static str,
    /// The size for the feed. For renditions, it is an estimate.
    pub(crate) announced_bytes: u64,
    pub(crate) choice: Choice,
}

impl Episode {
    /// `None` until the whole video plays.
    pub(crate) fn of(video: &VideoRecord) -> Option<Self> {
        video.published.as_ref().filter(|published| published.growing_since.is_none())?;
        let extension = video.original.file_name.rsplit_once('.').map_or("", |(_, extension)| extension);
        let audio = AUDIO_FORMATS.into_iter().find(|(known, _)| known.eq_ignore_ascii_case(extension));
        let (quality, (extension, media_type)) = match audio {
            Some(format) if gets_original(video, Right::Viewer) => (DownloadQuality::Original, format),
            Some(_) => (DownloadQuality::Audio, M4A),
            None => (DownloadQuality::Best, ("mp4", "video/mp4")),
        };
        let choice = choose(video, Right::Viewer, Some(quality)).ok()?;
        let announced_bytes = match &choice {
            Choice::Original => video.original.len_bytes,
            Choice::Renditions(selection) => selection.size_bytes,
        };
        Some(Self { name: format!("episode.{extension}"), media_type, announced_bytes, choice })
    }
}
