//! Writes the HLS playlists (RFC 8216, version 7) of a presentation. Pure.

use std::collections::HashMap;

use m3u8_rs::{
    AlternativeMedia, AlternativeMediaType, ClosedCaptionGroupId, InstreamId, Map, MasterPlaylist, MediaPlaylist,
    MediaPlaylistType, MediaSegment, Resolution, Start, VariantStream,
};

use super::{
    presentation::{Growth, Presentation, Track, VideoRendition},
    text_rendition,
};
use crate::{INIT_FILE, plan::rendition_name::RenditionName, segment_file};

/// `EXT-X-MAP` outside of I-frame playlists requires version 6. Fragmented MP4 usually declares 7.
pub(crate) const VERSION: usize = 7;
const AUDIO_GROUP: &str = "audio";
const CLOSED_CAPTIONS_GROUP: &str = "closed-captions";
/// Apple's players recognise audio descriptions by this characteristic.
const DESCRIBES_VIDEO: &str = "public.accessibility.describes-video";
/// An audio segment can be up to two blocks of AAC longer than its video segment.
const AUDIO_EXCESS_SECONDS: f64 = 2.0 * 1024.0 / 48_000.0;

impl Presentation {
    /// The query in the addresses of media playlists while a video grows. It selects [`Presentation::hls_event`].
    pub const EVENT_QUERY: &str = "event";

    /// The HLS multivariant playlist, for `/media/{id}/master.m3u8`.
    pub fn hls_master(&self) -> String {
        let playlist = MasterPlaylist {
            version: Some(VERSION),
            independent_segments: true,
            start: (self.growth != Growth::Complete).then(start_at_zero),
            variants: self.video.iter().map(|rendition| self.variant(rendition)).collect(),
            alternatives: self.hls_alternatives(),
            ..MasterPlaylist::default()
        };
        text(|out| playlist.write_to(out))
    }

    /// The HLS media playlist of one rendition, for `/media/{id}/{generation}/{rendition}/index.m3u8`.
    pub fn hls_media(&self, rendition: &RenditionName) -> Option<String> {
        self.media_playlist(rendition, self.growth != Growth::Complete)
    }

    /// Like [`Presentation::hls_media`], for players that began while the video was growing. Their playlist must keep
    /// its type when the video is complete (RFC 8216, section 6.2.1).
    pub fn hls_event(&self, rendition: &RenditionName) -> Option<String> {
        self.media_playlist(rendition, true)
    }

    fn media_playlist(&self, rendition: &RenditionName, is_event: bool) -> Option<String> {
        let track = self.tracks().find(|track| track.name == *rendition)?;
        let playlist = MediaPlaylist {
            version: Some(VERSION),
            target_duration: self.target_duration(),
            // Segment numbers start at 1, but some players take any value except 0 for a live stream.
            media_sequence: 0,
            segments: segments(track),
            end_list: self.growth == Growth::Complete,
            playlist_type: Some(if is_event { MediaPlaylistType::Event } else { MediaPlaylistType::Vod }),
            start: is_event.then(start_at_zero),
            independent_segments: true,
            ..MediaPlaylist::default()
        };
        Some(text(|out| playlist.write_to(out)))
    }

    /// The length of the longest segment in whole seconds. It is the same for all renditions, and does not change while
    /// the video grows (RFC 8216, sections 6.2.1 and 6.2.4).
    fn target_duration(&self) -> u64 {
        let expected = self.longest_segment.as_secs_f64() + AUDIO_EXCESS_SECONDS;
        #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "a few seconds")]
        let seconds = self.tracks().map(Track::longest_segment_seconds).fold(expected, f64::max).round() as u64;
        seconds.max(1)
    }

    fn variant(&self, rendition: &VideoRendition) -> VariantStream {
        // A client fetches one audio track together with the video, so the bandwidth includes the most expensive one.
        let audio =
            |bandwidth: fn(&Track) -> u64| self.audio.iter().map(|audio| bandwidth(&audio.track)).max().unwrap_or(0);
        let mut codecs = vec![rendition.track.codecs.as_str()];
        codecs.extend(self.audio.first().map(|audio| audio.track.codecs.as_str()));
        VariantStream {
            uri: self.playlist_uri(&rendition.track),
            bandwidth: rendition.track.peak_bandwidth_bps() + audio(Track::peak_bandwidth_bps),
            average_bandwidth: Some(rendition.track.average_bandwidth_bps() + audio(Track::average_bandwidth_bps)),
            codecs: Some(codecs.join(",")),
            resolution: Some(Resolution { width: rendition.width.into(), height: rendition.height.into() }),
            frame_rate: Some((rendition.frame_rate.fps() * 1000.0).round() / 1000.0),
            audio: (!self.audio.is_empty()).then(|| AUDIO_GROUP.to_owned()),
            subtitles: (self.has_live_captions || !self.captions.is_empty()).then(|| text_rendition::GROUP.to_owned()),
            closed_captions: Some(self.closed_captions()),
            ..VariantStream::default()
        }
    }

    fn hls_alternatives(&self) -> Vec<AlternativeMedia> {
        let mut alternatives = self.hls_audio();
        alternatives.extend(self.hls_captions_group());
        alternatives.extend(self.has_closed_captions().then(|| AlternativeMedia {
            media_type: AlternativeMediaType::ClosedCaptions,
            group_id: CLOSED_CAPTIONS_GROUP.to_owned(),
            name: "Closed captions".to_owned(),
            autoselect: true,
            instream_id: Some(InstreamId::CC(1)),
            ..AlternativeMedia::default()
        }));
        alternatives
    }

    /// Apple's players offer captions that do not exist, unless the playlist says that there are none.
    fn closed_captions(&self) -> ClosedCaptionGroupId {
        if self.has_closed_captions() {
            ClosedCaptionGroupId::GroupId(CLOSED_CAPTIONS_GROUP.to_owned())
        } else {
            ClosedCaptionGroupId::None
        }
    }

    fn has_closed_captions(&self) -> bool {
        self.video.iter().any(|rendition| rendition.has_captions)
    }

    fn hls_audio(&self) -> Vec<AlternativeMedia> {
        let mut names: Vec<String> = Vec::new();
        let mut alternatives = Vec::with_capacity(self.audio.len());
        for (index, (rendition, label)) in self.audio.iter().zip(self.audio_labels()).enumerate() {
            let language = rendition.language_tag();
            let wanted = label.or_else(|| language.clone()).map(|name| without_quotes(&name));
            let name = wanted
                .filter(|name| !name.is_empty() && !names.contains(name))
                .unwrap_or_else(|| format!("Audio {}", index + 1));
            names.push(name.clone());
            alternatives.push(AlternativeMedia {
                media_type: AlternativeMediaType::Audio,
                uri: Some(self.playlist_uri(&rendition.track)),
                group_id: AUDIO_GROUP.to_owned(),
                language,
                name,
                default: index == 0,
                autoselect: true,
                channels: Some(rendition.channels().to_owned()),
                characteristics: rendition.describes_video.then(|| DESCRIBES_VIDEO.to_owned()),
                ..AlternativeMedia::default()
            });
        }
        alternatives
    }

    fn playlist_uri(&self, track: &Track) -> String {
        let path = format!("{}/{}/index.m3u8", self.generation, track.name);
        if self.growth == Growth::Complete { path } else { format!("{path}?{}", Self::EVENT_QUERY) }
    }
}

fn segments(track: &Track) -> Vec<MediaSegment> {
    let map = Map { uri: INIT_FILE.to_owned(), byte_range: None, other_attributes: HashMap::new() };
    let mut map = Some(map);
    let segment = |segment: &super::presentation::SegmentInfo| {
        #[expect(clippy::cast_possible_truncation, reason = "a few seconds to the microsecond fit well enough")]
        let duration = track.in_seconds(segment.duration_ticks) as f32;
        MediaSegment { uri: segment_file(segment.number), duration, map: map.take(), ..MediaSegment::default() }
    };
    track.segments.iter().map(segment).collect()
}

/// Tells players to start at the beginning. Without this, they start at the end of a growing video, as if it were live.
fn start_at_zero() -> Start {
    Start { time_offset: 0.0, precise: None, other_attributes: HashMap::new() }
}

/// Removes quotes and line ends, which quoted strings in playlists must not contain.
pub(crate) fn without_quotes(text: &str) -> String {
    text.chars()
        .filter(|character| *character != '"' && !character.is_control())
        .take(100)
        .collect::<String>()
        .trim()
        .to_owned()
}

pub(super) fn text(write: impl FnOnce(&mut Vec<u8>) -> std::io::Result<()>) -> String {
    let mut out = Vec::new();
    write(&mut out).expect("writing to memory cannot fail");
    String::from_utf8(out).expect("playlists are made of strings")
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;

    use super::super::presentation::tests::{audio_rendition, example, video_rendition};
    use super::*;

    #[test]
    fn multivariant_playlist_includes_audio_in_the_bandwidth() {
        insta::assert_snapshot!(example(Growth::Complete).hls_master());
    }

    #[test]
    fn a_complete_media_playlist_is_vod_and_ends() {
        insta::assert_snapshot!(example(Growth::Complete).hls_media(&"720p".parse().unwrap()).unwrap());
    }

    #[test]
    fn growing_media_playlist_is_an_event_that_starts_at_zero() {
        let now = Timestamp::UNIX_EPOCH;
        let playlist = example(Growth::Growing { since: now, now }).hls_media(&"audio-0".parse().unwrap()).unwrap();
        assert!(playlist.contains("#EXT-X-PLAYLIST-TYPE:EVENT") && !playlist.contains("#EXT-X-ENDLIST"), "{playlist}");
        assert!(playlist.contains("#EXT-X-START:TIME-OFFSET=0"), "{playlist}");
    }

    #[test]
    fn event_playlist_only_gains_lines_and_all_renditions_have_one_target_duration() {
        let now = Timestamp::UNIX_EPOCH;
        let presentation = |growth, segments: usize| {
            // The second segment lasts just under 4.5 seconds in the video, and just over that in the audio.
            let video = video_rendition("720p", 720, &[(45_045, 1), (134_700, 1)][..segments]);
            let audio = audio_rendition("audio-0", "eng", &[(70 * 1024, 1), (211 * 1024, 1)][..segments]);
            Presentation::new("1".parse().unwrap(), growth, vec![video], vec![audio])
        };
        let complete = presentation(Growth::Complete, 2);
        let growing = presentation(Growth::Growing { since: now, now }, 1);
        let growing = Presentation { longest_segment: complete.longest_segment, ..growing };
        assert_eq!(growing.hls_master().matches("/index.m3u8?event").count(), 2);
        assert!(!complete.hls_master().contains('?'));
        for name in ["720p", "audio-0"].map(|name| name.parse().unwrap()) {
            let (first, last) = (growing.hls_event(&name).unwrap(), complete.hls_event(&name).unwrap());
            assert!(first.contains("#EXT-X-TARGETDURATION:5\n"), "{first}");
            assert!(last.starts_with(&first) && last.contains("#EXT-X-ENDLIST"), "{first}\n{last}");
        }
    }

    /// RFC 8216 requires this in section 4.3.3.1.
    #[test]
    fn rounded_length_of_a_segment_never_exceeds_the_target_duration() {
        for tenths in 1..=100 {
            let video = video_rendition("720p", 720, &[(3_000, 1), (tenths * 3_000, 1), (3_000, 1)]);
            let audio = audio_rendition("audio-0", "eng", &[(4_800, 1), (tenths * 4_800, 1), (4_800, 1)]);
            let presentation = Presentation::new("1".parse().unwrap(), Growth::Complete, vec![video], vec![audio]);
            for name in ["720p", "audio-0"] {
                let playlist = presentation.hls_media(&name.parse().unwrap()).unwrap();
                let seconds = |tag: &str| -> Vec<f64> {
                    let values = playlist.lines().filter_map(|line| line.strip_prefix(tag));
                    values.map(|value| value.trim_end_matches(',').parse().unwrap()).collect()
                };
                let (target, segments) = (seconds("#EXT-X-TARGETDURATION:")[0], seconds("#EXTINF:"));
                assert_eq!(segments.len(), 3);
                assert!(target >= 1.0 && segments.iter().all(|segment| segment.round() <= target), "{playlist}");
            }
        }
    }

    #[test]
    fn audio_description_is_marked_and_has_its_own_name() {
        let mut presentation = example(Growth::Complete);
        presentation.audio[1].language = Some("eng".to_owned());
        presentation.audio[1].describes_video = true;
        let playlist = presentation.hls_master();
        let audio: Vec<&str> = playlist.lines().filter(|line| line.contains("TYPE=AUDIO")).collect();
        assert!(!audio[0].contains("CHARACTERISTICS") && audio[0].contains(r#"NAME="en""#), "{playlist}");
        assert!(audio[1].contains(r#"CHARACTERISTICS="public.accessibility.describes-video""#), "{playlist}");
        assert!(audio[1].contains(r#"NAME="en (audio description)""#) && !audio[1].contains("DEFAULT"), "{playlist}");
    }

    #[test]
    fn closed_captions_are_listed_only_if_the_video_has_some() {
        let mut presentation = example(Growth::Complete);
        let count = |presentation: &Presentation, words: &str| presentation.hls_master().matches(words).count();
        assert_eq!(count(&presentation, "CLOSED-CAPTIONS=NONE"), 2);
        presentation.video[0].has_captions = true;
        assert_eq!(count(&presentation, "CLOSED-CAPTIONS=NONE"), 0);
        assert_eq!(count(&presentation, r#"CLOSED-CAPTIONS="closed-captions""#), 2);
        assert_eq!(count(&presentation, r#"TYPE=CLOSED-CAPTIONS,GROUP-ID="closed-captions""#), 1);
    }

    #[test]
    fn unknown_rendition_has_no_playlist() {
        assert_eq!(example(Growth::Complete).hls_media(&"8640p".parse().unwrap()), None);
    }

    #[test]
    fn quotes_and_line_ends_in_a_title_cannot_add_attributes() {
        let mut presentation = example(Growth::Complete);
        presentation.audio[0].title = Some("a\",URI=\"http://evil\n#EXTINF".to_owned());
        let playlist = presentation.hls_master();
        assert!(playlist.contains(r#"NAME="a,URI=http://evil#EXTINF""#), "{playlist}");
    }
}
