//! The frame rate of sources with uneven frame times, such as recordings by browsers, telephones and screen recorders.
//! Pure.

use triton_media_plan::FrameRate;

/// Number of frames at the beginning of a source that are used to measure its rate.
pub(crate) const FRAMES_MEASURED: usize = 900;
/// With fewer steps between frames than this, the rate cannot be measured.
const STEPS_MIN: usize = 4;
/// Longer steps are pauses in which nothing moved. They are ignored.
const PAUSE_SECONDS: f64 = 1.0;
/// The nominal rate is used if at least this fraction of all steps matches it.
const NOMINAL_STEPS_FRACTION_MIN: f64 = 0.1;

/// Fewer frames fit a slower rate by chance.
const SLOWER_FRAMES_MIN: usize = 30;
/// A slower rate may move a frame as far as 25 frames per second do.
const SHIFT_SECONDS_MAX: f64 = 0.02;

/// A rate well below `usual` that shows every frame at its time. `times` are in ascending order.
pub(crate) fn slower_rate(times: &[f64], usual: FrameRate) -> Option<FrameRate> {
    if times.len() < SLOWER_FRAMES_MIN {
        return None;
    }
    let first = times.first()?;
    let shows_all = |rate: &FrameRate| {
        let frame = |time: &f64| rate.frames_in(time - first);
        times.iter().all(|time| (rate.seconds(frame(time)) - (time - first)).abs() <= SHIFT_SECONDS_MAX)
            && times.windows(2).all(|pair| frame(&pair[0]) < frame(&pair[1]))
    };
    FrameRate::slow().chain(FrameRate::ALL).filter(|rate| rate.fps() < usual.fps() * 0.7).find(shows_all)
}

/// The output rate for frames at `times`, in seconds and in any order. `nominal` is the rate that the source claims.
///
/// Recorders drop frames while nothing moves, so the average rate is too low. The short steps between frames show how
/// smooth the movement has to be.
pub(crate) fn measured_rate(mut times: Vec<f64>, nominal: Option<f64>) -> Option<FrameRate> {
    times.sort_by(f64::total_cmp);
    let steps = times.windows(2).map(|pair| pair[1] - pair[0]);
    let mut steps: Vec<f64> = steps.filter(|step| (0.0005..PAUSE_SECONDS).contains(step)).collect();
    if steps.len() < STEPS_MIN {
        return None;
    }
    steps.sort_by(f64::total_cmp);
    let nominal = nominal.and_then(FrameRate::listed);
    if nominal.is_some_and(|nominal| matches_rate(&steps, nominal)) {
        return nominal;
    }
    // Frame times vary by some milliseconds, which the mean evens out. Steps across a missing frame are left out of
    // the mean.
    let mut step = steps.get(steps.len() / 4).copied()?;
    for _ in 0..3 {
        step = mean_near(&steps, step);
    }
    Some(FrameRate::near(1.0 / step))
}

/// The mean of all steps that are about as long as `step`.
fn mean_near(steps: &[f64], step: f64) -> f64 {
    let near = steps.iter().filter(|other| (step * 0.5..step * 1.6).contains(*other));
    let (sum, count) = near.fold((0.0, 0.0), |(sum, count), other| (sum + other, count + 1.0));
    sum / count
}

/// Returns true if enough steps match `rate`. The check is needed because many sources state the rate of their clock
/// or of their fields instead.
fn matches_rate(steps: &[f64], rate: FrameRate) -> bool {
    let matching = steps.iter().filter(|step| (0.8..1.2).contains(&(*step * rate.fps()))).count();
    #[expect(clippy::cast_precision_loss, reason = "a few hundred")]
    let fraction = matching as f64 / steps.len() as f64;
    fraction >= NOMINAL_STEPS_FRACTION_MIN
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The rate for 300 frames at the given times.
    fn rate(nominal: f64, time: impl Fn(f64) -> f64) -> String {
        let times = (0..300).map(|frame| time(f64::from(frame))).collect();
        measured_rate(times, Some(nominal)).unwrap().to_string()
    }

    #[test]
    fn jitter_of_milliseconds_does_not_change_the_rate() {
        for (fps, expected) in
            [(30.0, "30"), (60.0, "60"), (25.0, "25"), (24.0, "24"), (50.0, "50"), (15.0, "30"), (20.0, "60")]
        {
            let jittering = |frame: f64| ((frame / fps + 0.2 / fps * (frame * 2.3).sin()) * 1000.0).round() / 1000.0;
            assert_eq!(rate(1000.0, jittering), expected, "{fps}");
        }
    }

    #[test]
    fn pauses_do_not_lower_the_rate_of_a_screen_recording() {
        // A pause of five seconds follows every 60 frames.
        assert_eq!(rate(60.0, |frame| frame / 60.0 + 5.0 * (frame / 60.0).floor()), "60");
        // Two of three frames are missing, and the source claims no rate.
        assert_eq!(rate(1000.0, |frame| (frame + 2.0 * (frame / 2.0).floor()) / 60.0), "60");
        // Most frames last twice as long.
        assert_eq!(rate(60.0, |frame| (frame * 2.0 - (frame / 8.0).floor()) / 60.0), "60");
    }

    fn slower(usual: &str, time: impl Fn(f64) -> f64) -> Option<String> {
        let times: Vec<f64> = (0..3000).map(|frame| time(f64::from(frame))).collect();
        slower_rate(&times, usual.parse().unwrap()).map(String::from)
    }

    #[test]
    fn slow_recording_keeps_its_rate_despite_jitter_and_pauses() {
        assert_eq!(slower("60", |frame| frame / 20.0 + 0.007 * (frame * 2.3).sin()).as_deref(), Some("20"));
        assert_eq!(slower("24", |frame| frame / 8.0 + 5.0 * (frame / 60.0).floor()).as_deref(), Some("8"));
    }

    #[test]
    fn recording_that_speeds_up_at_its_end_gets_no_slower_rate() {
        assert_eq!(slower("30", |frame| (frame + frame.min(2990.0)) / 30.0), None);
    }

    #[test]
    fn telecined_film_gets_the_rate_of_film() {
        // Frames last three fields and two fields in turn.
        assert_eq!(rate(59.94, |frame| (frame * 2.5).ceil() / 59.94), "24000/1001");
        assert_eq!(rate(50.0, |frame| frame / 25.0), "25", "a rate of fields");
    }

    #[test]
    fn rate_of_too_few_frames_is_unknown() {
        assert_eq!(measured_rate(vec![0.0, 0.04, 0.08], None), None);
        assert_eq!(measured_rate(vec![0.0; 100], None), None);
    }
}
