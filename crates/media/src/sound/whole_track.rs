//! Judges a whole audio track, which its encoding has measured on the side. Pure.

use triton_api::rest::file_notice::{FileNotice, kind};
use triton_media_plan::{AudioTrack, Mending, Plan, SAMPLE_RATE, audio_plans};

use super::{
    PLACE_SECONDS, SECONDS_MIN,
    levels::{BLOCKS_PER_SECOND, FILTERS, Levels},
    note_mendings,
    troubles::{is_mostly_speech, troubles},
};
use crate::encode::filters::audio_graph;

/// A smaller difference in gain is not worth another encoding.
const GAIN_TOLERANCE_DB: u8 = 5;

/// The result of listening to a whole track.
#[derive(Debug)]
pub enum SoundVerdict {
    /// The plan is right. The notices name the troubles that it does not mend.
    Fits(Vec<FileNotice>),
    /// The samples have misled. The video has to be encoded with this plan.
    Needs(Box<Plan>),
}

/// Like [`audio_graph`], with a second output `levels` for a [`Meter`](super::levels::Meter).
///
/// It has the sound before its mending. After a cut, it has what viewers hear, because notices name their times.
pub(crate) fn measured_graph(plan: &Plan, track: &AudioTrack, audio: &str) -> String {
    if plan.cut.is_some() {
        let graph = audio_graph(plan, track, audio, SAMPLE_RATE);
        return format!("{},asplit[a0][heard];[heard]{FILTERS}[levels]", graph.trim_end_matches("[a0]"));
    }
    // The levels also show the progress, so they last as long as the video.
    let seconds = plan.info.video.frame_rate.seconds(plan.info.video.frames);
    let audio =
        format!("{audio},asplit[played][heard];[heard]apad,atrim=end={seconds:.6},{FILTERS}[levels];[played]anull");
    audio_graph(plan, track, &audio, SAMPLE_RATE)
}

/// `levels` is the output of [`measured_graph`].
pub(crate) fn judge(plan: &Plan, track: &AudioTrack, levels: &Levels) -> SoundVerdict {
    let is_kept_as_recorded = plan.info.notices.iter().any(|notice| notice.kind == kind::SOUND_AS_RECORDED);
    if is_kept_as_recorded || plan.info.duration().as_secs_f64() < SECONDS_MIN {
        return SoundVerdict::Fits(Vec::new());
    }
    if plan.cut.is_some() {
        return SoundVerdict::Fits(troubles(levels, None));
    }
    let needed = needed_mending(&levels.trimmed());
    if !track.is_sampled || is_alike(needed, track.mending) {
        return SoundVerdict::Fits(troubles(levels, track.mending));
    }
    let mut plan = plan.clone();
    for judged in plan.info.audio.iter_mut().filter(|other| other.index == track.index) {
        judged.mending = needed;
        judged.is_sampled = false;
    }
    note_mendings(&mut plan.info);
    plan.audio = audio_plans(&plan.info);
    SoundVerdict::Needs(Box::new(plan))
}

/// Soft music with a loud passage is meant that way. A quiet talk is still raised if it ends with applause.
fn needed_mending(levels: &Levels) -> Option<Mending> {
    let mending = levels.mending()?;
    let part_blocks = (PLACE_SECONDS * BLOCKS_PER_SECOND) as usize;
    if mending.gain_db > 0 && levels.has_healthy_part(part_blocks) && !is_mostly_speech(levels) {
        return mending.sides.map(|_| Mending { gain_db: 0, ..mending });
    }
    Some(mending)
}

fn is_alike(one: Option<Mending>, other: Option<Mending>) -> bool {
    match one.zip(other) {
        Some((one, other)) => one.sides == other.sides && one.gain_db.abs_diff(other.gain_db) <= GAIN_TOLERANCE_DB,
        None => one == other,
    }
}

#[cfg(test)]
mod tests {
    use super::{super::levels::Block, *};

    /// An hour at about -42 LUFS, with 15 loud seconds. The power falls to a hundredth in one block of `period`.
    fn hour_with_loud_end(period: usize) -> Levels {
        let block = |at: usize| {
            let swell = if at % 200 < 100 { 1.0 } else { 0.2 };
            let power =
                if at >= 35_850 { 0.02 } else { 0.000_06 * swell * if at.is_multiple_of(period) { 0.01 } else { 1.0 } };
            Block { left: power, right: power, sum: 4.0 * power }
        };
        Levels((0..36_000).map(block).collect())
    }

    #[test]
    fn soft_music_with_a_climax_stays_but_a_quiet_talk_with_applause_is_raised() {
        let music = hour_with_loud_end(100);
        assert!(music.mending().is_some());
        assert_eq!(needed_mending(&music), None);
        assert!(needed_mending(&hour_with_loud_end(4)).is_some_and(|mending| mending.gain_db > 10));
    }
}
