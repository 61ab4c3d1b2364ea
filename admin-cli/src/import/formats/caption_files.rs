//! Finds the captions that lie beside videos, such as `NAME.srt` or `NAME.de-DE.forced.vtt`.

use std::{collections::HashMap, path::PathBuf};

use triton_api::{
    Language,
    rest::caption::{CaptionKind, CaptionQuery},
};

use super::{Pool, meetings::Meeting};
use crate::import::{
    files::SourceFile,
    plan::{Plan, PlannedCaption, Remarks},
};

const EXTENSIONS: &str = "srt vtt ass ssa sbv ttml dfxp lrc";

pub(super) fn attach(pool: &mut Pool, plan: &mut Plan, default: &Language, remarks: &mut Remarks) {
    let owners = owners(plan);
    let mut found = Vec::new();
    for file in pool.take_all(|file| file.has_extension(EXTENSIONS)) {
        let Some((videos, ending)) = videos_of(&file, &owners) else {
            remarks.note(file, "No video has the name of these captions.");
            continue;
        };
        let name = Ending::parse(ending);
        found.extend(videos.iter().map(|video| (name.clone(), *video, file.clone())));
    }
    found.sort_by_key(|(name, ..)| name.is_second_choice);
    for (Ending { language, query, .. }, video, file) in found {
        let language = language.unwrap_or_else(|| default.clone());
        let captions = &mut plan.videos[video].captions;
        if captions.iter().any(|caption| caption.language == language) {
            remarks.note(file, "The video has other captions in this language.");
        } else {
            captions.push(PlannedCaption { file, language, query });
        }
    }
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
struct Ending {
    language: Option<Language>,
    query: CaptionQuery,
    /// True if other captions in the same language are more complete.
    is_second_choice: bool,
}

impl Ending {
    fn parse(text: &str) -> Self {
        let mut ending = Self::default();
        for word in text.to_lowercase().split('.') {
            let for_hard_of_hearing = matches!(word, "sdh" | "cc") || (word == "hi" && ending.language.is_some());
            if for_hard_of_hearing {
                ending.query.kind = Some(CaptionKind::Captions);
            } else if word == "forced" {
                ending.query.label = Some("Forced".to_owned());
            } else if ending.language.is_none() {
                ending.language = word.trim_end_matches("-orig").replace('_', "-").parse().ok();
            }
            ending.is_second_choice |= for_hard_of_hearing || word == "forced" || word.ends_with("-orig");
        }
        ending
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ending_names_the_language_and_the_kind() {
        for (text, language, is_second_choice) in [
            ("", None, false),
            (".transcript", None, false),
            (".de-DE", Some("de-DE"), false),
            (".pt_BR", Some("pt-BR"), false),
            (".hi", Some("hi"), false),
            (".eng.hi", Some("en"), true),
            (".en.forced", Some("en"), true),
            (".en-orig", Some("en"), true),
            (".cc", None, true),
        ] {
            let ending = Ending::parse(text);
            let found = (ending.language.as_ref().map(Language::as_str), ending.is_second_choice);
            assert_eq!(found, (language, is_second_choice), "{text}");
        }
    }
}
