//! The file that podcast apps get. They play few formats, and recognise them by the extension in the address.

use triton_api::{Generation, ProblemType};
use triton_http::ApiError;
use triton_records::{Download, Published, VideoRecord};

use super::download_file::DownloadFile;
use crate::library::Library;

/// The extensions and media types of the originals that apps get unchanged. Their renditions would turn them into videos.
const AUDIO_FORMATS: [(&str, &str); 2] = [("mp3", "audio/mpeg"), ("m4a", "audio/x-m4a")];
const RETRY_SECONDS: u32 = 600;

/// A video as an episode of a podcast.
pub(crate) struct Episode {
    /// The last part of its address.
    pub(crate) name: String,
    pub(crate) media_type: &'static str,
    /// The size for the feed. For renditions, it is an estimate, because only their index has the exact one.
    pub(crate) announced_bytes: u64,
    source: Source,
}

enum Source {
    Download(DownloadFile),
    Renditions(Generation),
}

impl Episode {
    /// `None` until the whole video plays.
    pub(crate) fn of(video: &VideoRecord) -> Option<Self> {
        let published = video.published.as_ref().filter(|published| published.growing_since.is_none())?;
        let file = DownloadFile::for_viewers(video)?;
        let extension = file.name.rsplit_once('.').map_or("", |(_, extension)| extension);
        let audio = AUDIO_FORMATS.into_iter().find(|(known, _)| known.eq_ignore_ascii_case(extension));
        let (announced_bytes, source) = if audio.is_none() && video.shown_download()? == Download::Original {
            (estimated_bytes(published), Source::Renditions(published.generation))
        } else {
            (file.len_bytes, Source::Download(file))
        };
        let (extension, media_type) = audio.unwrap_or(("mp4", "video/mp4"));
        Some(Self { name: format!("episode.{extension}"), media_type, announced_bytes, source })
    }

    pub(crate) fn has_renditions(&self) -> bool {
        matches!(self.source, Source::Renditions(_))
    }

    /// The file. The first call for a video can take seconds.
    pub(crate) async fn open(self, app: &Library, video: &VideoRecord) -> Result<DownloadFile, ApiError> {
        match self.source {
            Source::Download(file) => Ok(file),
            Source::Renditions(_) if video.published.as_ref().is_some_and(Published::is_on_request) => {
                let detail = "This video is not encoded yet. Try again in some minutes.";
                Err(ApiError::new(ProblemType::Unavailable, detail).with_retry_after_seconds(RETRY_SECONDS))
            }
            Source::Renditions(generation) => {
                let index = app.mp4_indexes.of(app, video.id, generation).await?;
                Ok(DownloadFile::of_renditions(video, generation, index))
            }
        }
    }
}

fn estimated_bytes(published: &Published) -> u64 {
    let audio = published.renditions.iter().filter(|rendition| rendition.width == 0);
    let bitrate_bps: u64 = audio.chain(published.renditions.first()).map(|rendition| rendition.bitrate_bps).sum();
    bitrate_bps.saturating_mul(published.duration_ms) / 8000
}
