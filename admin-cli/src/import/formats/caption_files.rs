//! Finds the captions that lie beside videos, such as `NAME.srt` or `NAME.de-DE.forced.vtt`.

use std::{collections::HashMap, path::PathBuf};

use triton_api::{
    Language,
    rest::{
        caption::{CaptionKind, CaptionQuery},
        video::Visibility,
    },
};

use super::{
    Pool,
    meetings::{Meeting, trimmed_at},
};
use crate::import::{
    files::SourceFile,
    plan::{Plan, PlannedCaption, Remarks, SDH_ENDING},
};

const EXTENSIONS: &str = "srt vtt ass ssa sbv ttml dfxp lrc";
/// Words that programs add to the name of captions, and that say nothing about them.
const NEUTRAL_WORDS: &str =
    "auto caption captions cutfile default full sub subs subtitle subtitles transcript untertitel";
/// Each tag, followed by its names in English, in German and in the language itself.
const LANGUAGE_NAMES: &str = "ar arabic arabisch العربية|bg bulgarian bulgarisch български|bn bengali বাংলা|\
    ca catalan katalanisch català|cs czech tschechisch čeština|da danish dänisch dansk|de german deutsch|\
    el greek griechisch ελληνικά|en english englisch|es spanish spanisch español|et estonian estnisch eesti|\
    fa persian persisch فارسی|fi finnish finnisch suomi|fr french französisch français|he hebrew hebräisch עברית|\
    hi hindi हिन्दी|hr croatian kroatisch hrvatski|hu hungarian ungarisch magyar|id indonesian indonesisch|\
    it italian italienisch italiano|ja japanese japanisch 日本語|ko korean koreanisch 한국어|\
    lt lithuanian litauisch lietuvių|lv latvian lettisch latviešu|nl dutch niederländisch nederlands|\
    no norwegian norwegisch norsk|pl polish polnisch polski|pt portuguese portugiesisch português|\
    ro romanian rumänisch română|ru russian russisch русский|sk slovak slowakisch slovenčina|\
    sl slovenian slowenisch slovenščina|sr serbian serbisch српски|sv swedish schwedisch svenska|th thai ไทย|\
    tr turkish türkisch türkçe|uk ukrainian ukrainisch українська|vi vietnamese vietnamesisch|zh chinese chinesisch 中文";

pub(super) fn attach(pool: &mut Pool, plan: &mut Plan, default: &Language, remarks: &mut Remarks) {
    let owners = owners(plan);
    let mut found = Vec::new();
    for file in pool.take_all(|file| file.has_extension(EXTENSIONS)) {
        let Some((videos, ending)) = videos_of(&file, &owners) else {
            remarks.note(file, "No video has the name of these captions.");
            continue;
        };
        let name = Ending::parse(ending);
        for &index in videos {
            let video = &plan.videos[index];
            if trimmed_at(&file).is_some() != trimmed_at(&video.file).is_some() {
                remarks.note(&file, "Either these captions or their video are trimmed, so they do not fit.");
            } else if ending.starts_with(". ") || (name.may_be_title && video.visibility != Visibility::Private) {
                remarks.note(
                    &file,
                    "These captions may belong to a video with a longer name. Rename them, as in NAME.en.srt.",
                );
            } else {
                found.push((name.clone(), index, file.clone()));
            }
        }
    }
    found.sort_by_key(|(name, ..)| (name.may_be_title, name.is_second_choice));
    for (ending, video, file) in found {
        let language = ending.track(default);
        let Ending { query, may_be_title, .. } = ending;
        let captions = &mut plan.videos[video].captions;
        if captions.iter().any(|caption| caption.language == language) {
            remarks.note(file, "The video has other captions in this language.");
        } else {
            if may_be_title {
                remarks.note(&file, "Their name has an unknown word. Check that these captions fit their video.");
            }
            captions.push(PlannedCaption { file, language, query });
        }
    }
}

/// Captions that are known to belong to this video, whatever their name is.
pub(in crate::import) fn of_video(video: &SourceFile, file: SourceFile, default: &Language) -> PlannedCaption {
    let stem = file.stem();
    let after_video = stem.strip_prefix(video.stem()).and_then(|rest| rest.strip_prefix(['.', '_', '-', ' ']));
    let after_point = || Some(stem.split_once('.')?.1);
    let only_tag = (stem.len() == 2 && stem != video.stem()).then_some(stem);
    let ending = Ending::parse(after_video.or_else(after_point).or(only_tag).unwrap_or_default());
    PlannedCaption { language: ending.track(default), query: ending.query, file }
}

/// The videos for each folder and name that their captions can have.
type Owners = HashMap<(PathBuf, String), Vec<usize>>;

fn owners(plan: &Plan) -> Owners {
    let (mut owners, mut subjects) = (Owners::new(), Owners::new());
    for (index, video) in plan.videos.iter().enumerate() {
        let key = |name: &str| (video.file.folder().to_owned(), name.to_lowercase());
        let meeting = Meeting::of(video.file.stem());
        for name in [video.file.stem(), &video.file.name].into_iter().chain(meeting.as_ref().map(|meeting| meeting.id))
        {
            owners.entry(key(name)).or_default().push(index);
        }
        if let Some(subject) = meeting.and_then(|meeting| meeting.subject) {
            subjects.entry(key(subject)).or_default().push(index);
        }
    }
    // Teams names a transcript after the subject alone, which all meetings of a series have.
    for (key, videos) in subjects.into_iter().filter(|(_, videos)| videos.len() == 1) {
        owners.entry(key).or_insert(videos);
    }
    owners
}

/// The videos with the longest name that the file's name begins with, and the rest of that name.
fn videos_of<'a>(file: &'a SourceFile, owners: &'a Owners) -> Option<(&'a [usize], &'a str)> {
    let stem = file.stem();
    let named = |name: &str| owners.get(&(file.folder().to_owned(), name.to_lowercase())).map(Vec::as_slice);
    let mut ends = [stem.len()].into_iter().chain(stem.rmatch_indices('.').map(|(end, _)| end));
    let by_name = ends.find_map(|end| Some((named(&stem[..end])?, &stem[end..])));
    // `Lesson 1.2.srt` does not belong to `Lesson 1.mp4`.
    let by_name = by_name.filter(|(_, ending)| !ending.trim_start_matches('.').starts_with(char::is_numeric));
    by_name.or_else(|| {
        let id = Meeting::of(stem)?.id;
        Some((named(id)?, stem[id.len()..].split_once('.').map_or("", |(_, ending)| ending)))
    })
}

/// The meaning of the words between the name of the video and the extension.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Ending {
    pub language: Option<Language>,
    query: CaptionQuery,
    /// True if other captions in the same language are more complete.
    pub is_second_choice: bool,
    /// True if an unknown word comes before the language. It may be the rest of another video's title.
    may_be_title: bool,
}

impl Ending {
    /// The tag under which the video keeps these captions.
    fn track(&self, default: &Language) -> Language {
        let language = self.language.clone().unwrap_or_else(|| default.clone());
        if self.query.kind != Some(CaptionKind::Captions) {
            return language;
        }
        format!("{language}{SDH_ENDING}").parse().unwrap_or(language)
    }

    pub fn parse(text: &str) -> Self {
        let mut ending = Self::default();
        for word in text.to_lowercase().split(['.', '(', ')', '[', ']']).map(str::trim) {
            let is_neutral = !word.contains(char::is_alphabetic) || NEUTRAL_WORDS.split(' ').any(|known| known == word);
            let for_hard_of_hearing = matches!(word, "sdh" | "cc") || (word == "hi" && ending.language.is_some());
            if for_hard_of_hearing {
                ending.query.kind = Some(CaptionKind::Captions);
                ending.query.label = Some("SDH".to_owned());
            } else if word == "forced" {
                ending.query.label = Some("Forced".to_owned());
            } else if ending.language.is_none() && !is_neutral {
                ending.language = language_of(word.trim_end_matches("-orig"));
                ending.may_be_title |= ending.language.is_none();
            }
            ending.is_second_choice |= for_hard_of_hearing || word == "forced" || word.ends_with("-orig");
        }
        ending
    }
}

/// Reads a name or a tag. yt-dlp can add the id of a track to the tag.
fn language_of(word: &str) -> Option<Language> {
    let names = LANGUAGE_NAMES.split('|').find(|names| names.split(' ').any(|name| name == word));
    let tag = names.and_then(|names| names.split(' ').next()).unwrap_or(word).replace('_', "-");
    tag.parse().ok().or_else(|| tag.split_once('-').filter(|(code, _)| code.len() == 2)?.0.parse().ok())
}
