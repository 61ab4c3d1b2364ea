//! Gives each text track of a source its own language tag. Pure.
//!
//! A video has one caption file per tag. The main track of a language gets the plain tag, such as `en`. Further ones
//! get a private-use part (RFC 5646, section 2.2.7), such as `en-x-2`, and a label that tells them apart.

use triton_api::Language;
use triton_media_plan::{TextTrack, bcp47, titled_variant};

use crate::probe::ffprobe_output::{Report, Stream};

/// Parts of the names that programs give to every track of an MP4, in lower case.
const GENERIC_HANDLERS: [&str; 5] = ["handler", "core media", "gpac", "produced by", "@"];
/// Parts of the names of commentaries, in lower case.
const COMMENTARY_NAMES: [&str; 5] = ["comment", "komment", "coment", "koment", "коммент"];

impl Report {
    /// Returns all text tracks, the main ones first. These contain the whole dialogue, unlike commentaries and tracks
    /// that translate only foreign dialogue, signs or songs.
    pub(crate) fn captions(&self) -> Vec<TextTrack> {
        let mut streams: Vec<&Stream> = self.streams.iter().filter(|stream| stream.is_text()).collect();
        streams.sort_by_key(|stream| {
            (stream.is_commentary(), stream.is_partial(), stream.is_for_the_deaf(), !stream.has_disposition("default"))
        });
        let mut tracks: Vec<TextTrack> = Vec::new();
        for stream in streams {
            let language = stream.tag("language").as_deref().and_then(bcp47);
            let mut track = TextTrack {
                index: stream.index,
                codec: stream.codec().to_owned(),
                language: language.map(|language| titled_variant(language, &stream.joined_names())),
                title: stream.tag("title"),
                hearing_impaired: stream.is_for_the_deaf(),
            };
            if track.language.is_none() {
                track.title = stream.own_name();
            }
            let is_free = |tag: &Language| tracks.iter().all(|other| other.language() != *tag);
            if !is_free(&track.language()) {
                let numbers = 2..=tracks.len() + 1;
                let mut tags = numbers.filter_map(|number| Some((number, numbered(&track.language(), number)?)));
                let Some((number, tag)) = tags.find(|(_, tag)| is_free(tag)) else { continue };
                let name = stream.own_name().or_else(|| stream.purpose().map(str::to_owned));
                let is_distinct = |name: &String| !tracks.iter().any(|other| has_name(other, &track, name));
                track.title = Some(match name {
                    Some(name) if is_distinct(&name) => name,
                    Some(name) => format!("{name} {number}"),
                    None => format!("Track {number}"),
                });
                track.language = Some(tag);
            }
            tracks.push(track);
        }
        tracks
    }
}

/// Returns true if `other` has the language of `track`, and the title `name`.
fn has_name(other: &TextTrack, track: &TextTrack, name: &str) -> bool {
    other.title.as_deref() == Some(name) && other.language().as_str().starts_with(track.language().as_str())
}

/// The tag of a further track in a language. A tag that would be too long keeps only its first part.
fn numbered(language: &Language, number: usize) -> Option<Language> {
    let with_number = |tag: &str| format!("{tag}-x-{number}").parse().ok();
    with_number(language.as_str()).or_else(|| with_number(language.as_str().split('-').next()?))
}

impl Stream {
    fn joined_names(&self) -> String {
        self.names().map(Option::unwrap_or_default).join(" ").to_lowercase()
    }

    /// The name that the author gave to the track.
    fn own_name(&self) -> Option<String> {
        let [title, handler] = self.names();
        let is_own = |name: &String| !GENERIC_HANDLERS.iter().any(|part| name.to_lowercase().contains(part));
        title.or(handler.filter(is_own))
    }

    /// A name for a track that has only flags.
    fn purpose(&self) -> Option<&'static str> {
        let names = [("comment", "Commentary"), ("forced", "Forced"), ("hearing_impaired", "SDH")];
        names.into_iter().find(|(flag, _)| self.has_disposition(flag)).map(|(_, name)| name)
    }

    fn is_for_the_deaf(&self) -> bool {
        let is_mark = |word: &str| matches!(word, "sdh" | "cc");
        self.has_disposition("hearing_impaired") || self.joined_names().split([' ', '(', ')', '[', ']']).any(is_mark)
    }

    fn is_commentary(&self) -> bool {
        let names = self.joined_names();
        self.has_disposition("comment") || COMMENTARY_NAMES.iter().any(|part| names.contains(part))
    }

    /// Returns true if most of the dialogue is missing, as in `Signs & Songs`.
    fn is_partial(&self) -> bool {
        let names = self.joined_names();
        let has_any = |parts: &[&str]| parts.iter().any(|part| names.contains(part));
        self.has_disposition("forced") || (has_any(&["sign", "song", "forced"]) && !has_any(&["full", "dialog"]))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    /// Lists the tracks as `index tag title`. Each stream is given by its tags and one flag.
    fn tracks(streams: &[(Value, &str)]) -> Vec<String> {
        let stream = |(index, (tags, flag)): (usize, &(Value, &str))| {
            json!({"index": index, "codec_type": "subtitle", "codec_name": "ass", "tags": tags,
                "disposition": {*flag: 1}})
        };
        let streams: Vec<Value> = streams.iter().enumerate().map(stream).collect();
        let report: Report = serde_json::from_value(json!({"streams": streams})).unwrap();
        let line = |track: &TextTrack| {
            format!("{} {} {}", track.index, track.language(), track.title.as_deref().unwrap_or("-"))
        };
        report.captions().iter().map(line).collect()
    }

    #[test]
    fn dialogue_gets_the_plain_tag_and_other_tracks_a_number() {
        let french = |flag| (json!({"language": "fre"}), flag);
        assert_eq!(
            tracks(&[french("comment"), french("forced"), french("hearing_impaired"), french("default"), french("")]),
            ["3 fr -", "4 fr-x-2 Track 2", "2 fr-x-3 SDH", "1 fr-x-4 Forced", "0 fr-x-5 Commentary"]
        );
    }

    #[test]
    fn names_identify_commentaries_and_partial_tracks() {
        let named = |title: &str| (json!({"language": "ger", "title": title}), "");
        for other in ["Audiokommentar", "Signs & Songs", "Deutsch (Forced)"] {
            assert_eq!(tracks(&[named(other), named("Deutsch")]), ["1 de Deutsch", &format!("0 de-x-2 {other}")]);
        }
        assert_eq!(tracks(&[named("SDH"), named("Full + Signs")]), ["1 de Full + Signs", "0 de-x-2 SDH"]);
        assert_eq!(tracks(&[named("Deutsch"), named("Deutsch")]), ["0 de Deutsch", "1 de-x-2 Deutsch 2"]);
    }

    #[test]
    fn tracks_without_a_language_keep_their_names() {
        let handler = |name: &str| (json!({"language": "und", "handler_name": name}), "");
        assert_eq!(
            tracks(&[handler("Suomi"), handler("Svenska"), handler("SubtitleHandler")]),
            ["0 und Suomi", "1 und-x-2 Svenska", "2 und-x-3 Track 3"]
        );
    }

    #[test]
    fn every_track_gets_its_own_tag_whatever_the_file_states() {
        let tagged = |language: &str| (json!({"language": language}), "");
        assert_eq!(
            tracks(&[tagged("it-x-2"), tagged("it"), tagged("it")]),
            ["0 it-x-2 -", "1 it -", "2 it-x-3 Track 3"]
        );
        let longest = "sl-Latn-IT-rozaj-biske-1994-x-abcde";
        assert_eq!(tracks(&[tagged(longest), tagged(longest)])[1], "1 sl-x-2 Track 2");
        assert_eq!(tracks(&vec![tagged("it"); 63]).len(), 63);
    }

    #[test]
    fn simplified_and_traditional_chinese_have_their_own_tags() {
        for tag in ["title", "handler_name"] {
            let found = tracks(&["Simplified", "Traditional"].map(|name| (json!({"language": "chi", tag: name}), "")));
            assert!(found[0].starts_with("0 zh-Hans ") && found[1].starts_with("1 zh-Hant "), "{found:?}");
        }
    }
}
