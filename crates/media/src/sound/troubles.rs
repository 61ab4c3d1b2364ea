//! Finds troubles in parts of a track. One mending for the whole track would harm the other parts, so the owner is told. Pure.

use triton_api::rest::file_notice::{FileNotice, kind};
use triton_media_plan::Mending;

use super::levels::{BLOCKS_PER_SECOND, Block, Levels, in_lufs, mean};

/// A window has a few words.
const WINDOW_SECONDS: usize = 4;
const WINDOW_BLOCKS: usize = WINDOW_SECONDS * BLOCKS_PER_SECOND as usize;
/// Quieter windows have nothing that anybody wants to hear.
const AUDIBLE_LUFS: f64 = -60.0;
const QUIET_VOICE_LUFS: f64 = -36.0;
/// A signal of this loudness disturbs.
const SIGNAL_LUFS: f64 = -40.0;
/// A trouble counts if it has a quarter of the audible windows and at least three, or else five minutes.
const WINDOWS_MIN: usize = 3;
const WINDOWS_ENOUGH: usize = 300 / WINDOW_SECONDS;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Trouble {
    QuietVoice,
    OneSided,
    Drowned,
}

/// The notices for a track that gets this mending.
pub(super) fn troubles(levels: &Levels, mending: Option<Mending>) -> Vec<FileNotice> {
    let windows = levels.0.as_chunks::<WINDOW_BLOCKS>().0.iter().enumerate();
    let audible = windows.filter(|(_, window)| lufs(*window, mending) > AUDIBLE_LUFS);
    let judged: Vec<(usize, Option<Trouble>)> = audible.map(|(at, window)| (at, trouble_of(window, mending))).collect();
    let count_min = (judged.len() / 4).clamp(WINDOWS_MIN, WINDOWS_ENOUGH).min(judged.len());
    let notice_of = |trouble: Trouble| {
        let places: Vec<usize> = judged.iter().filter(|(_, own)| *own == Some(trouble)).map(|(at, _)| *at).collect();
        // A single window long before the others would send the owner to the wrong place.
        let first = places.iter().find(|at| places.binary_search(&(*at + 1)).is_ok()).or(places.first())?;
        (places.len() >= count_min).then(|| trouble.notice(first * WINDOW_SECONDS))
    };
    [Trouble::QuietVoice, Trouble::OneSided, Trouble::Drowned].into_iter().filter_map(notice_of).collect()
}

/// Returns true if at least half of the audible windows have speech.
pub(super) fn is_mostly_speech(levels: &Levels) -> bool {
    let audible = levels.0.as_chunks::<WINDOW_BLOCKS>().0.iter().filter(|window| lufs(*window, None) > AUDIBLE_LUFS);
    let has_speech = |window: &&[Block; WINDOW_BLOCKS]| {
        is_like_speech(&window.iter().map(|block| block.power(None)).collect::<Vec<_>>())
    };
    2 * audible.clone().filter(has_speech).count() >= audible.count()
}

fn trouble_of(window: &[Block], mending: Option<Mending>) -> Option<Trouble> {
    let sides = mending.and_then(|mending| mending.sides);
    let powers = |of: &dyn Fn(&Block) -> f64| window.iter().map(of).collect::<Vec<f64>>();
    if sides.is_none() {
        let left = powers(&|block| block.left);
        let right = powers(&|block| block.right);
        if drowns(&left, &right) || drowns(&right, &left) {
            return Some(Trouble::Drowned);
        }
        let levels = Levels(window.to_vec());
        if levels.sides().is_some() && levels.is_lively() {
            return Some(Trouble::OneSided);
        }
    }
    let is_quiet = lufs(window, mending) < QUIET_VOICE_LUFS;
    (is_quiet && is_like_speech(&powers(&|block| block.power(sides)))).then_some(Trouble::QuietVoice)
}

fn lufs(window: &[Block], mending: Option<Mending>) -> f64 {
    let Mending { gain_db, sides } = mending.unwrap_or(Mending { gain_db: 0, sides: None });
    in_lufs(mean(window.iter().map(|block| block.power(sides)))) + f64::from(gain_db)
}

/// Returns true if one side is loud and steady, while the other one rises and falls below it.
fn drowns(signal: &[f64], other: &[f64]) -> bool {
    let [signal_mean, other_mean] = [signal, other].map(|powers| mean(powers.iter().copied()));
    let is_steady = signal.iter().all(|power| (0.7..1.4).contains(&(power / signal_mean)));
    let is_lively = other.iter().filter(|power| **power < other_mean / 3.0).count() * 10 > other.len();
    let is_loud = in_lufs(signal_mean) > SIGNAL_LUFS && signal_mean > other_mean;
    is_steady && is_loud && is_lively && in_lufs(other_mean) > AUDIBLE_LUFS
}

/// Speech has several syllables a second, with deep pauses between them. Soft music and the noise of a room do not.
fn is_like_speech(powers: &[f64]) -> bool {
    let usual = mean(powers.iter().copied());
    let pauses = powers.iter().filter(|power| **power < usual / 10.0).count();
    let is_onset = |pair: &&[f64]| matches!(pair, [before, power] if *power > 2.0 * before && *power > usual / 4.0);
    pauses * 8 >= powers.len() && powers.windows(2).filter(is_onset).count() * 2 >= 3 * WINDOW_SECONDS
}

impl Trouble {
    fn notice(self, second: usize) -> FileNotice {
        let (kind, text) = match self {
            Self::QuietVoice => {
                (kind::SOUND_PARTLY_QUIET, "a voice is very quiet, while other parts are loud. Raise it")
            }
            Self::OneSided => (
                kind::SOUND_PARTLY_ONE_SIDED,
                "the sound is on one side only, or cancels itself out on phones. Centre it",
            ),
            Self::Drowned => {
                (kind::SOUND_DROWNED, "one side has a loud, steady signal, such as timecode. Use only the other side")
            }
        };
        let time = match second / 3600 {
            0 => format!("{}:{:02}", second / 60, second % 60),
            hours => format!("{hours}:{:02}:{:02}", second / 60 % 60, second % 60),
        };
        let message = format!("From {time} on, {text} in an editor, and replace the file.");
        FileNotice { at_ms: Some(second as u64 * 1000), ..FileNotice::new(kind, &message) }
    }
}
