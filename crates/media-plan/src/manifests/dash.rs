//! Writes the MPEG-DASH manifest (ISO/IEC 23009-1, live profile) of a presentation. Pure.

use jiff::Timestamp;
use quick_xml::se::Serializer;
use serde::Serialize;
use triton_api::rest::caption::CaptionKind;

use super::{
    presentation::{AudioRendition, Growth, Presentation, SegmentInfo, Track, VideoRendition},
    text_rendition::TextRendition,
};
use crate::{LiveFormat, LiveHints};

/// The id of the set of AV1 renditions. It lies above the ids of all audio tracks and below those of the captions.
const EXTRA_SET_ID: usize = 50;
/// How often players reload the manifest while segments are still being encoded.
const UPDATE_SECONDS: f64 = 2.0;
/// Names the seconds of the ladder that exist. The page reads it.
const ENCODED_SCHEME: &str = "urn:tritontube:encoded-seconds";
/// Says that nothing arrives from the sender of a broadcast. The page reads it.
const GAP_SCHEME: &str = "urn:tritontube:gap";
/// Says that the segments of a broadcast may arrive unevenly. The page reads it.
const BUSY_SCHEME: &str = "urn:tritontube:busy";
/// The bit rate declared for captions. The attribute is required, but captions are tiny compared with video.
const TEXT_BANDWIDTH_BPS: u64 = 1000;

#[derive(Serialize)]
#[serde(rename = "MPD")]
struct Mpd {
    #[serde(rename = "@xmlns")]
    namespace: &'static str,
    #[serde(rename = "@profiles")]
    profiles: &'static str,
    #[serde(rename = "@type")]
    kind: &'static str,
    #[serde(rename = "@mediaPresentationDuration", skip_serializing_if = "Option::is_none")]
    duration: Option<String>,
    #[serde(rename = "@availabilityStartTime", skip_serializing_if = "Option::is_none")]
    availability_start: Option<String>,
    #[serde(rename = "@publishTime", skip_serializing_if = "Option::is_none")]
    published: Option<String>,
    #[serde(rename = "@minimumUpdatePeriod", skip_serializing_if = "Option::is_none")]
    update_period: Option<String>,
    #[serde(rename = "@minBufferTime")]
    min_buffer_time: String,
    #[serde(rename = "@suggestedPresentationDelay", skip_serializing_if = "Option::is_none")]
    delay: Option<String>,
    #[serde(rename = "Location", skip_serializing_if = "Option::is_none")]
    location: Option<String>,
    #[serde(rename = "Period")]
    period: Period,
    #[serde(rename = "SupplementalProperty")]
    for_page: Vec<Property>,
    /// The time of the server. Players of a dynamic manifest compute from it which segments exist.
    #[serde(rename = "UTCTiming", skip_serializing_if = "Option::is_none")]
    clock: Option<Property>,
}

#[derive(Serialize)]
struct Property {
    #[serde(rename = "@schemeIdUri")]
    scheme: &'static str,
    #[serde(rename = "@value")]
    value: String,
}

#[derive(Serialize)]
struct Period {
    #[serde(rename = "@id")]
    id: &'static str,
    #[serde(rename = "@start")]
    start: &'static str,
    #[serde(rename = "BaseURL")]
    base_url: String,
    #[serde(rename = "AdaptationSet")]
    adaptation_sets: Vec<AdaptationSet>,
}

#[derive(Serialize)]
struct AdaptationSet {
    #[serde(rename = "@id")]
    id: usize,
    #[serde(rename = "@contentType")]
    content_type: &'static str,
    #[serde(rename = "@mimeType")]
    mime_type: &'static str,
    #[serde(rename = "@lang", skip_serializing_if = "Option::is_none")]
    language: Option<String>,
    #[serde(rename = "@segmentAlignment", skip_serializing_if = "Option::is_none")]
    segment_alignment: Option<bool>,
    #[serde(rename = "@startWithSAP", skip_serializing_if = "Option::is_none")]
    start_with_sap: Option<u8>,
    // The schema requires the elements in this order.
    #[serde(rename = "Label", skip_serializing_if = "Option::is_none")]
    label: Option<String>,
    #[serde(rename = "Accessibility", skip_serializing_if = "Option::is_none")]
    accessibility: Option<Descriptor>,
    #[serde(rename = "Role")]
    roles: Vec<Descriptor>,
    #[serde(rename = "Representation")]
    representations: Vec<Representation>,
}

impl AdaptationSet {
    /// An empty set.
    fn of(id: usize) -> Self {
        Self {
            id,
            content_type: "",
            mime_type: "",
            language: None,
            segment_alignment: None,
            start_with_sap: None,
            label: None,
            accessibility: None,
            roles: Vec::new(),
            representations: Vec::new(),
        }
    }
}

#[derive(Serialize)]
struct Descriptor {
    #[serde(rename = "@schemeIdUri")]
    scheme: &'static str,
    #[serde(rename = "@value")]
    value: &'static str,
}

#[derive(Default, Serialize)]
struct Representation {
    #[serde(rename = "@id")]
    id: String,
    #[serde(rename = "@codecs", skip_serializing_if = "Option::is_none")]
    codecs: Option<String>,
    #[serde(rename = "@bandwidth")]
    bandwidth: u64,
    #[serde(rename = "@width", skip_serializing_if = "Option::is_none")]
    width: Option<u32>,
    #[serde(rename = "@height", skip_serializing_if = "Option::is_none")]
    height: Option<u32>,
    #[serde(rename = "@frameRate", skip_serializing_if = "Option::is_none")]
    frame_rate: Option<String>,
    #[serde(rename = "@sar", skip_serializing_if = "Option::is_none")]
    pixel_aspect: Option<&'static str>,
    #[serde(rename = "@audioSamplingRate", skip_serializing_if = "Option::is_none")]
    sampling_rate: Option<u32>,
    #[serde(rename = "AudioChannelConfiguration", skip_serializing_if = "Option::is_none")]
    channels: Option<Descriptor>,
    #[serde(rename = "BaseURL", skip_serializing_if = "Option::is_none")]
    base_url: Option<String>,
    #[serde(rename = "SegmentTemplate", skip_serializing_if = "Option::is_none")]
    template: Option<SegmentTemplate>,
}

#[derive(Serialize)]
struct SegmentTemplate {
    #[serde(rename = "@timescale")]
    timescale: u32,
    #[serde(rename = "@startNumber")]
    start_number: u32,
    #[serde(rename = "@initialization")]
    initialization: &'static str,
    #[serde(rename = "@media")]
    media: &'static str,
    #[serde(rename = "SegmentTimeline")]
    timeline: SegmentTimeline,
}

#[derive(Serialize)]
struct SegmentTimeline {
    #[serde(rename = "S")]
    entries: Vec<TimelineEntry>,
}

#[derive(Serialize)]
struct TimelineEntry {
    #[serde(rename = "@t", skip_serializing_if = "Option::is_none")]
    start: Option<u64>,
    #[serde(rename = "@d")]
    duration: u64,
    #[serde(rename = "@r", skip_serializing_if = "is_zero")]
    repeats: u32,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde requires this signature")]
fn is_zero(number: &u32) -> bool {
    *number == 0
}

impl Mpd {
    fn text(&self) -> String {
        let mut text = String::from("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");
        let mut serializer = Serializer::new(&mut text);
        serializer.indent(' ', 2);
        self.serialize(serializer).expect("plain structs of strings and numbers always serialize");
        text.push('\n');
        text
    }
}

impl Presentation {
    /// The MPEG-DASH manifest, for `/media/{id}/manifest.mpd`.
    pub fn dash_manifest(&self) -> String {
        self.mpd().text()
    }

    /// The manifest of a broadcast: every track has `count` segments like its only one.
    pub(super) fn repeated_dash_manifest(&self, count: u32, hints: LiveHints) -> String {
        let (mut mpd, seconds) = (self.mpd(), self.tracks().map(Track::seconds).fold(0.0, f64::max));
        let representations = mpd.period.adaptation_sets.iter_mut().flat_map(|set| &mut set.representations);
        for entry in representations.flat_map(|one| &mut one.template).flat_map(|one| &mut one.timeline.entries) {
            entry.repeats = count.saturating_sub(1);
        }
        mpd.duration = mpd.duration.map(|_| iso_duration(seconds * f64::from(count)));
        if let Growth::Growing { now, .. } = self.growth {
            (mpd.update_period, mpd.delay) = (Some(iso_duration(1.0)), Some(iso_duration(3.0)));
            // Some players ignore an update that seems no newer than their manifest.
            mpd.published = Some(format!("{now:.3}"));
            mpd.location = Some(format!("manifest.mpd?{}", LiveFormat::DASH_QUERY));
            for (scheme, applies) in [(GAP_SCHEME, hints.is_in_gap), (BUSY_SCHEME, hints.is_busy)] {
                if applies {
                    mpd.for_page.push(Property { scheme, value: "true".to_owned() });
                }
            }
        }
        mpd.text()
    }

    fn mpd(&self) -> Mpd {
        let times = match self.growth {
            Growth::Complete => None,
            Growth::Growing { since, now } => Some((since, now)),
        };
        let longest = self.tracks().map(Track::longest_segment_seconds);
        let (extra, ladder): (Vec<_>, Vec<_>) = self.video.iter().partition(|rendition| rendition.is_extra());
        let (video, extra) = (video_set(&ladder, 0), video_set(&extra, EXTRA_SET_ID));
        let audio = self.audio.iter().zip(self.audio_labels()).zip(1..);
        let audio = audio.map(|((rendition, label), id)| audio_set(rendition, label.as_deref(), id));
        // Captions have their own range of ids. An update of a growing manifest may add audio tracks, and must not
        // renumber the captions.
        let captions = self.captions.iter().zip(100..).map(|(rendition, id)| text_set(rendition, id));
        Mpd {
            namespace: "urn:mpeg:dash:schema:mpd:2011",
            profiles: "urn:mpeg:dash:profile:isoff-live:2011",
            kind: if times.is_none() { "static" } else { "dynamic" },
            duration: times.is_none().then(|| iso_duration(self.tracks().map(Track::seconds).fold(0.0, f64::max))),
            availability_start: times.map(|(since, _)| instant(since)),
            published: times.map(|(_, now)| instant(now)),
            update_period: times.map(|_| iso_duration(UPDATE_SECONDS)),
            min_buffer_time: iso_duration(longest.fold(1.0, f64::max)),
            delay: None,
            location: None,
            period: Period {
                id: "0",
                start: "PT0S",
                base_url: format!("{}/", self.generation),
                adaptation_sets: video.into_iter().chain(audio).chain(captions).chain(extra).collect(),
            },
            for_page: self
                .encoded
                .map(|length| Property { scheme: ENCODED_SCHEME, value: format!("{:.3}", length.as_secs_f64()) })
                .into_iter()
                .collect(),
            // The manifest itself contains the time, so players need no further request.
            clock: times.map(|(_, now)| Property { scheme: "urn:mpeg:dash:utc:direct:2014", value: instant(now) }),
        }
    }
}

fn video_set(renditions: &[&VideoRendition], id: usize) -> Option<AdaptationSet> {
    let representation = |rendition: &&VideoRendition| Representation {
        width: Some(rendition.width),
        height: Some(rendition.height),
        frame_rate: Some(rendition.frame_rate.to_string()),
        pixel_aspect: Some("1:1"),
        ..representation(&rendition.track)
    };
    (!renditions.is_empty()).then(|| AdaptationSet {
        content_type: "video",
        mime_type: "video/mp4",
        segment_alignment: Some(true),
        start_with_sap: Some(1),
        representations: renditions.iter().map(representation).collect(),
        ..AdaptationSet::of(id)
    })
}

fn audio_set(rendition: &AudioRendition, label: Option<&str>, id: usize) -> AdaptationSet {
    let track = &rendition.track;
    let channels =
        Descriptor { scheme: "urn:mpeg:dash:23003:3:audio_channel_configuration:2011", value: rendition.channels() };
    let mut roles = vec![role(if id == 1 { "main" } else { "alternate" })];
    roles.extend(rendition.describes_video.then(|| role("description")));
    // TV-Anytime's code for visually impaired viewers, which televisions recognise.
    let accessibility = Descriptor { scheme: "urn:tva:metadata:cs:AudioPurposeCS:2007", value: "1" };
    AdaptationSet {
        content_type: "audio",
        mime_type: "audio/mp4",
        language: rendition.language_tag(),
        segment_alignment: Some(true),
        start_with_sap: Some(1),
        accessibility: rendition.describes_video.then_some(accessibility),
        roles,
        label: label.map(valid_xml),
        representations: vec![Representation {
            sampling_rate: Some(track.timescale),
            channels: Some(channels),
            ..representation(track)
        }],
        ..AdaptationSet::of(id)
    }
}

fn role(value: &'static str) -> Descriptor {
    Descriptor { scheme: "urn:mpeg:dash:role:2011", value }
}

/// Removes the characters that XML cannot represent (XML 1.0, production 2) from a user's text.
fn valid_xml(text: &str) -> String {
    text.chars().filter(|&character| !character.is_control() && !matches!(character, '\u{fffe}' | '\u{ffff}')).collect()
}

/// Describes a caption file. Its URL is relative to the folder of the generation.
fn text_set(rendition: &TextRendition, id: usize) -> AdaptationSet {
    let kind = match rendition.kind {
        CaptionKind::Subtitles | CaptionKind::Unknown => "subtitle",
        CaptionKind::Captions => "caption",
    };
    AdaptationSet {
        content_type: "text",
        mime_type: "text/vtt",
        language: Some(rendition.language.to_string()),
        roles: vec![role(kind)],
        label: rendition.label.as_deref().map(valid_xml),
        representations: vec![Representation {
            id: format!("captions-{}", rendition.language),
            bandwidth: TEXT_BANDWIDTH_BPS,
            base_url: Some(format!("../captions/{}", rendition.file())),
            ..Representation::default()
        }],
        ..AdaptationSet::of(id)
    }
}

fn representation(track: &Track) -> Representation {
    Representation {
        id: track.name.to_string(),
        codecs: Some(track.codecs.clone()),
        bandwidth: track.peak_bandwidth_bps(),
        template: Some(SegmentTemplate {
            timescale: track.timescale,
            start_number: 1,
            initialization: "$RepresentationID$/init.mp4",
            media: "$RepresentationID$/seg-$Number%05d$.m4s",
            timeline: SegmentTimeline { entries: timeline(&track.segments) },
        }),
        ..Representation::default()
    }
}

/// Consecutive segments of the same duration share one entry.
fn timeline(segments: &[SegmentInfo]) -> Vec<TimelineEntry> {
    let mut entries: Vec<TimelineEntry> = Vec::new();
    for segment in segments {
        match entries.last_mut() {
            Some(last) if last.duration == segment.duration_ticks => last.repeats += 1,
            _ => {
                let start = entries.is_empty().then_some(0);
                entries.push(TimelineEntry { start, duration: segment.duration_ticks, repeats: 0 });
            }
        }
    }
    entries
}

/// Formats a duration such as `PT61.5S`. XML Schema allows durations in seconds alone.
fn iso_duration(seconds: f64) -> String {
    let text = format!("{seconds:.6}");
    format!("PT{}S", text.trim_end_matches('0').trim_end_matches('.'))
}

/// Formats a time in whole seconds, which are precise enough and which every player can parse.
fn instant(time: Timestamp) -> String {
    time.strftime("%Y-%m-%dT%H:%M:%SZ").to_string()
}

#[cfg(test)]
mod tests {
    use super::super::presentation::tests::example;
    use super::*;

    #[test]
    fn a_complete_manifest_is_static_and_relative() {
        insta::assert_snapshot!(example(Growth::Complete).dash_manifest());
    }

    #[test]
    fn growing_manifest_is_dynamic_and_has_no_duration() {
        let since: Timestamp = "2026-11-23T02:00:00.5Z".parse().unwrap();
        let now: Timestamp = "2026-11-23T02:00:09Z".parse().unwrap();
        let manifest = example(Growth::Growing { since, now }).dash_manifest();
        let head = manifest.lines().nth(1).unwrap();
        assert!(
            head.contains(r#"type="dynamic""#) && head.contains(r#"availabilityStartTime="2026-11-23T02:00:00Z""#),
            "{head}"
        );
        assert!(
            head.contains(r#"minimumUpdatePeriod="PT2S""#) && !head.contains("mediaPresentationDuration"),
            "{head}"
        );
        let clock = r#"<UTCTiming schemeIdUri="urn:mpeg:dash:utc:direct:2014" value="2026-11-23T02:00:09Z"/>"#;
        assert!(manifest.ends_with(&format!("</Period>\n  {clock}\n</MPD>\n")), "{manifest}");
    }

    #[test]
    fn audio_tracks_in_one_language_have_different_labels() {
        let mut presentation = example(Growth::Complete);
        presentation.audio[1].language = Some("en".to_owned());
        assert_eq!(presentation.dash_manifest().matches("<Label>").count(), 1);
        assert!(presentation.dash_manifest().contains("<Label>Audio 2</Label>"));
    }

    #[test]
    fn audio_description_is_marked() {
        let mut presentation = example(Growth::Complete);
        assert!(!presentation.dash_manifest().contains("Accessibility"));
        presentation.audio[1].describes_video = true;
        let manifest = presentation.dash_manifest();
        let set = manifest.split("<AdaptationSet ").nth(3).unwrap();
        assert!(
            set.contains(r#"<Accessibility schemeIdUri="urn:tva:metadata:cs:AudioPurposeCS:2007" value="1"/>"#),
            "{set}"
        );
        assert!(set.contains(r#"value="description""#) && set.contains("<Label>Audio description</Label>"), "{set}");
    }

    #[test]
    fn markup_in_titles_is_escaped() {
        let mut presentation = example(Growth::Complete);
        presentation.audio[0].title = Some("</Label>\u{1}\u{ffff}<script>&".to_owned());
        assert!(presentation.dash_manifest().contains("<Label>&lt;/Label&gt;&lt;script&gt;&amp;</Label>"));
    }
}
