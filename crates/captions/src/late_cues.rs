//! Compares the times of the cues with the length of the video.

use triton_api::rest::caption::{CaptionWarning, CaptionWarningKind, CaptionWarningReason};

use super::{Cue, Warnings, cue_times::CueTime};

const HOUR_MS: u64 = 3_600_000;

/// Moves the cues into the video if their times begin at a later hour, and warns about those that nobody will see.
/// The timelines of many editors begin at 01:00:00, and those of broadcasters at 10:00:00. The cues must be sorted.
pub(super) fn fit(cues: &mut [Cue], duration_ms: Option<u64>, warnings: &mut Warnings) {
    let Some(&Cue { start_ms: first_ms, line: first_line, .. }) = cues.first() else { return };
    let lead_ms = first_ms - first_ms % HOUR_MS;
    let mut warn = |kind, line, reason, text| {
        warnings.add_with_details(CaptionWarning { kind, line: Some(line), reason: Some(reason) }, text);
    };
    let Some(duration_ms) = duration_ms else {
        if lead_ms > 0 {
            let text = format!(
                "Line {first_line}: the first caption begins at {}. If the video is shorter, send the file again when \
                 the video plays. The captions are then moved into it.",
                CueTime(first_ms)
            );
            warn(CaptionWarningKind::More, first_line, CaptionWarningReason::LateStart, text);
        }
        return;
    };
    let shown = |cues: &[Cue], lead_ms: u64| cues.partition_point(|cue| cue.start_ms - lead_ms < duration_ms);
    // A correct file can begin late, too, and have a few captions after the end.
    let gained = shown(cues, lead_ms) - shown(cues, 0);
    if gained > 0 && (shown(cues, 0) == 0 || gained * 4 > cues.len()) {
        for cue in &mut *cues {
            cue.shift(lead_ms);
        }
        let text = format!(
            "Line {first_line}: the times begin at {}, as on the timeline of an editor. All captions were moved \
             earlier by this time. Check that they match the video.",
            CueTime(lead_ms)
        );
        warn(CaptionWarningKind::More, first_line, CaptionWarningReason::HoursRemoved, text);
    }
    if let Some(Cue { line, .. }) = cues.get(shown(cues, 0)) {
        let text = format!(
            "Line {line}: this caption and all later ones begin after the end of the video at {}. Check that the file \
             belongs to this video.",
            CueTime(duration_ms)
        );
        warn(CaptionWarningKind::LineOmitted, *line, CaptionWarningReason::AfterTheEnd, text);
    }
}
