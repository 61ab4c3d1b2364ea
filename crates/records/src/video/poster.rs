//! The poster of a video. Each generation has one. If somebody chooses another picture, it belongs to the video, so it
//! stays when the video is processed again.

use triton_api::rest::video::route;

use crate::VideoRecord;

/// The ending of the names of uploaded pictures. The names of frames end with their time in the original.
const PICTURE_ENDING: &str = "-picture";

/// The time of a poster that is a frame. The names of earlier versions have no ending, so they may be frames, too.
pub(crate) fn frame_ms(name: &str) -> Option<u64> {
    name.split_once('-').and_then(|(_, ending)| ending.parse::<u32>().ok()).map(u64::from)
}

/// Returns true if a poster is certainly no frame of the video.
pub(crate) fn is_picture(name: &str) -> bool {
    name.ends_with(PICTURE_ENDING)
}

impl VideoRecord {
    /// Creates the name for an uploaded picture, or for the frame at this time of the original. It is always new, because
    /// the content of a key never changes.
    pub fn new_poster_name(frame_ms: Option<u64>) -> String {
        let ending = frame_ms.map_or_else(|| PICTURE_ENDING.to_owned(), |frame_ms| format!("-{frame_ms}"));
        format!("{}{ending}", uuid::Uuid::now_v7().simple())
    }

    /// The path of the current poster, if there is one. It differs for each picture, because browsers and chats keep
    /// pictures by their address.
    pub fn poster_path(&self) -> Option<String> {
        let published = self.published.as_ref()?;
        let version = match self.shown_poster() {
            Some(name) => name.to_owned(),
            None if published.poster && !self.has_lost_in(published.generation, "poster") => {
                published.generation.to_string()
            }
            None => return None,
        };
        Some(format!("{}?v={version}", route::POSTER.replace("{id}", &self.id.to_string())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{BlobSet, Event, api_view, video::caption_record::tests::published_video};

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
        video.apply(Event::PosterChosen(video.id, "abc".to_owned()), jiff::Timestamp::now()).unwrap();
        assert_eq!(shown(&video), (chosen.clone(), true));
        video = triton_testkit::patched(&video, serde_json::json!({"published": {"poster": false}}));
        assert_eq!(shown(&video), (chosen, true), "no frame of the file could be decoded");
        video.apply(Event::PosterReset, jiff::Timestamp::now()).unwrap();
        assert_eq!(shown(&video), (None, false));
    }

    #[test]
    fn key_identifies_a_chosen_poster() {
        let (id, poster) = (triton_api::VideoId::generate(), BlobSet::Poster(VideoRecord::new_poster_name(None)));
        assert_eq!(BlobSet::of(&poster.key(id).unwrap()), Some((id, poster)));
        assert_eq!(BlobSet::Poster("../x".to_owned()).key(id), None);
    }
}
