//! The poster of a video. Each generation has one. If somebody chooses another picture, it belongs to the video, so it
//! stays when the video is processed again.

use triton_api::{BlobKey, Generation, VideoId, rest::video::route};

use super::VideoRecord;

/// The folder of chosen posters. In a blob's key it takes the place of the rendition's name.
const FOLDER: &str = "posters";

/// The ending of the names of uploaded pictures. The names of frames end with their time in the original.
const PICTURE_ENDING: &str = "-picture";

/// The time of a poster that is a frame. The names of earlier versions have no ending, so they may be frames, too.
pub(super) fn frame_ms(name: &str) -> Option<u64> {
    name.split_once('-').and_then(|(_, ending)| ending.parse::<u32>().ok()).map(u64::from)
}

impl VideoRecord {
    /// Creates the name for an uploaded picture, or for the frame at this time of the original. It is always new, because
    /// the content of a key never changes.
    pub fn new_poster_name(frame_ms: Option<u64>) -> String {
        let ending = frame_ms.map_or_else(|| PICTURE_ENDING.to_owned(), |frame_ms| format!("-{frame_ms}"));
        format!("{}{ending}", uuid::Uuid::now_v7().simple())
    }

    /// The name of the chosen poster, unless it may show a part that the cuts have removed.
    pub fn shown_poster(&self) -> Option<&str> {
        let (name, timeline) = (self.chosen_poster.as_deref()?, self.timeline());
        let is_kept = frame_ms(name).is_some_and(|frame_ms| timeline.kept_ms(frame_ms..frame_ms + 1) > 0);
        (!timeline.is_cut() || name.ends_with(PICTURE_ENDING) || is_kept).then_some(name)
    }

    /// The key of a chosen poster.
    ///
    /// `None` if the name is not valid in a key; no process writes such names.
    pub fn chosen_poster_blob(id: VideoId, name: &str) -> Option<BlobKey> {
        Self::media_file(id, Generation::new(0), FOLDER, name)
    }

    /// The name of a chosen poster, if the blob is one of any video.
    pub fn chosen_poster_name(key: &BlobKey) -> Option<&str> {
        let (_, rest) = key.as_str().strip_prefix("v/")?.split_once('/')?;
        rest.strip_prefix("0/")?.strip_prefix(FOLDER)?.strip_prefix('/')
    }

    /// The path of the current poster, if there is one. It differs for each picture, because browsers and chats keep
    /// pictures by their address.
    pub fn poster_path(&self) -> Option<String> {
        let published = self.published.as_ref()?;
        let version = match self.shown_poster() {
            Some(name) => name.to_owned(),
            None if published.poster => published.generation.to_string(),
            None => return None,
        };
        Some(format!("{}?v={version}", route::POSTER.replace("{id}", &self.id.to_string())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::records::{api_view, caption_record::tests::published_video};

    #[test]
    fn chosen_poster_replaces_that_of_the_generation_and_has_its_own_address() {
        let mut video = published_video();
        let shown = |video: &VideoRecord| {
            let playback = api_view::video(video, 0.0, "/g/x").playback.unwrap();
            (playback.poster, playback.poster_chosen)
        };
        let address = |version: &str| Some(format!("/g/x/media/{}/poster.jpg?v={version}", video.id));
        let (automatic, chosen) = (address("3"), address("abc"));
        assert_eq!(shown(&video), (automatic, false), "a record of an older version has none");
        video.chosen_poster = Some("abc".to_owned());
        assert_eq!(shown(&video), (chosen.clone(), true));
        video.published.as_mut().unwrap().poster = false;
        assert_eq!(shown(&video), (chosen, true), "no frame of the file could be decoded");
        video.chosen_poster = None;
        assert_eq!(shown(&video), (None, false));
    }

    #[test]
    fn key_identifies_a_chosen_poster() {
        let (id, name) = (VideoId::generate(), VideoRecord::new_poster_name(None));
        let key = VideoRecord::chosen_poster_blob(id, &name).unwrap();
        assert_eq!(VideoRecord::chosen_poster_name(&key), Some(name.as_str()));
        let automatic = VideoRecord::still_file(id, Generation::new(1), "poster.jpg");
        assert_eq!(VideoRecord::chosen_poster_name(&automatic), None);
        assert_eq!(VideoRecord::chosen_poster_blob(id, "../x"), None);
    }
}
