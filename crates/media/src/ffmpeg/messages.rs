//! Finds the cause of a failure in ffmpeg's messages.

/// Returns true if ffmpeg's messages blame the content of the source and not the access to it.
pub(crate) fn blames_source(stderr: &str) -> bool {
    const SOURCE_PROBLEMS: [&str; 5] = [
        "Invalid data found",
        "moov atom not found",
        "Error while decoding",
        "Could not find codec parameters",
        "Picture size",
    ];
    !reports_external_problem(stderr) && SOURCE_PROBLEMS.iter().any(|text| stderr.contains(text))
}

/// Returns true if ffmpeg cannot decode a track, or cannot convert its format.
pub(crate) fn blames_track(stderr: &str) -> bool {
    const MESSAGES: [&str; 4] =
        ["Error reinitializing filters", "Failed to configure", "Error while opening decoder", "Decode error rate"];
    blames_source(stderr) || (!reports_external_problem(stderr) && MESSAGES.iter().any(|text| stderr.contains(text)))
}

/// Returns true if the messages mention a problem outside the source, such as the network or the disk.
pub(crate) fn reports_external_problem(stderr: &str) -> bool {
    const EXTERNAL_PROBLEMS: [&str; 13] = [
        "Connection refused",
        "Connection reset",
        "Connection timed out",
        "Broken pipe",
        "HTTP error",
        "Server returned",
        "Input/output error",
        "No space left",
        "Cannot allocate memory",
        "Operation not permitted",
        "Permission denied",
        "Resource temporarily unavailable",
        "ends prematurely",
    ];
    EXTERNAL_PROBLEMS.iter().any(|text| stderr.contains(text))
}

/// The option with which ffmpeg reports every damaged frame. It mentions concealment only at the level `info`. Its
/// warning about a corrupt frame is often missing if several threads decode.
pub(crate) const REPORT_ALL_DAMAGE: &str = "-loglevel level+info";

/// Returns true for the lines that [`REPORT_ALL_DAMAGE`] adds although they report no damage. They repeat the source's
/// metadata, which may look like any error.
pub(crate) fn is_mere_information(line: &str) -> bool {
    line.split_once("[info] ").is_some_and(|(_, message)| !message.starts_with("concealing "))
}

/// Returns true if ffmpeg skipped subtitles that it could not decode.
pub(crate) fn reports_undecodable_text(stderr: &str) -> bool {
    ["Error while decoding stream", "Error decoding subtitles"].iter().any(|text| stderr.contains(text))
}

/// Returns true if ffmpeg had to conceal damaged frames, and not because bytes failed to arrive. ffmpeg copes with
/// such damage, but a player may stop.
pub(crate) fn reports_damage(stderr: &str) -> bool {
    const DAMAGE: [&str; 8] = [
        "error while decoding MB",
        "concealing",
        "corrupt decoded frame",
        "Invalid NAL unit",
        "decode_slice_header error",
        "no frame!",
        "Error while decoding stream",
        "Error splitting the input into NAL units",
    ];
    !reports_external_problem(stderr) && DAMAGE.iter().any(|text| stderr.contains(text))
}

/// Returns true if the decoder has returned pictures that it could not decode properly, or has left some out. Its complaints
/// about the parameters that it lacks before the first keyframe do not count.
pub(crate) fn reports_wrong_pictures(stderr: &str) -> bool {
    const MESSAGES: [&str; 7] = [
        "error while decoding MB",
        "Error at MB",
        "tex damaged",
        "corrupt decoded frame",
        "Error while decoding stream",
        "Error submitting packet to decoder",
        "Error parsing NAL unit",
    ];
    MESSAGES.iter().any(|text| stderr.contains(text))
}

/// Returns true if the decoder has invented a picture to which others refer.
pub(crate) fn reports_missing_reference(stderr: &str) -> bool {
    ["Could not find ref with POC", "first frame is no keyframe"].iter().any(|text| stderr.contains(text))
}

/// Returns the name of the codec if ffprobe failed because it cannot open a decoder. The message of the decoder itself
/// comes before that of ffprobe.
pub(crate) fn unopened_codec(stderr: &str) -> Option<&str> {
    /// Messages that begin with the name of the container.
    const OF_CONTAINER: [&str; 2] = ["Failed to open codec in", "Could not find codec parameters"];
    let (before, _) = stderr.split_once("Could not open codec for input stream")?;
    // ffmpeg before 7.1 supports only the older variants of AAC.
    if before.contains("Audio object type 42") {
        return Some("xHE-AAC");
    }
    let mut lines = before.lines().rev().filter(|line| !OF_CONTAINER.iter().any(|text| line.contains(text)));
    let decoder = lines.find_map(|line| line.strip_prefix('[')?.split_once(" @ "));
    Some(decoder.map_or("unknown", |(name, _)| name))
}

/// Parts of messages that give advice or report a consequence, and do not name the cause.
const WITHOUT_CAUSE: [&str; 7] = [
    "Output file is empty",
    "Consider increasing",
    "Guessed Channel Layout",
    "No filtered frames",
    "Decode error rate",
    "Task finished with error code",
    "Terminating thread",
];

/// Returns the last message of ffmpeg or ffprobe in a form suitable for users. It leaves out memory addresses, the
/// address of the source and advice about command line options.
pub(crate) fn user_message(stderr: &str) -> String {
    if stderr.contains("moov atom not found") {
        return "the end of the file, which holds its index, is missing. If the copy is incomplete, copy it again. If the \
                recording broke off, keep the file: the camera or a program such as untrunc can often repair it"
            .to_owned();
    }
    let lacks_cause = |line: &&str| WITHOUT_CAUSE.iter().any(|words| line.contains(words));
    let line = stderr.lines().rfind(|line| !lacks_cause(line)).unwrap_or("it cannot be read");
    let line = line.rsplit(": ").next().unwrap_or("it cannot be read");
    line.rsplit("] ").next().unwrap_or(line).to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn broken_connection_is_not_the_fault_of_the_source() {
        assert!(blames_source("x.mp4: Invalid data found when processing input"));
        assert!(!blames_source("Connection refused\nInvalid data found when processing input"));
        assert!(!blames_source("something else"));
        assert!(reports_damage("Invalid NAL unit size (33 > 20)"));
        assert!(!reports_damage("Stream ends prematurely at 9, should be 99\nInvalid NAL unit size (33 > 20)"));
    }

    #[test]
    fn codec_without_a_decoder_is_named() {
        let failure = "    Last message repeated 1 times\nCould not open codec for input stream 1";
        let stderr = |message: &str| format!("{message}\n{failure}");
        assert_eq!(unopened_codec(&stderr("[vc1 @ 0x1] no extradata")), Some("vc1"));
        assert_eq!(unopened_codec(&stderr("[aac @ 0x1] Audio object type 42 is not implemented.")), Some("xHE-AAC"));
        let container = "[avi @ 0x2] Failed to open codec in avformat_find_stream_info\n\
            [avi @ 0x2] Could not find codec parameters for stream 0 (Video: vc1, none): unspecified size";
        assert_eq!(unopened_codec(&stderr(container)), Some("unknown"));
        assert_eq!(unopened_codec(&stderr(&format!("[vc1 @ 0x1] no extradata\n{container}"))), Some("vc1"));
        assert_eq!(unopened_codec("[aac @ 0x1] Invalid data found when processing input"), None);
    }

    #[test]
    fn user_messages_leave_out_addresses_and_advice() {
        assert!(user_message("[mov @ 0x1] moov atom not found\nhttp://x/y: Invalid data").contains("index"));
        assert_eq!(
            user_message("http://127.0.0.1:9/secret: Invalid data found when processing input"),
            "Invalid data found when processing input"
        );
        assert_eq!(user_message("x\n[h264 @ 0x5581] no frame!"), "no frame!");
        let advice = "Output file is empty, nothing was encoded (check -ss / -t / -frames parameters if used)";
        let with_advice = format!("[aac @ 0x5581] no frame!\n{advice}\n[out#0/mp4 @ 0x1] {advice}\n");
        assert_eq!(user_message(&with_advice), "no frame!");
        assert_eq!(user_message(advice), "it cannot be read");
        let thread = "[dec:mp3float @ 0x1] Terminating thread with return code -1145393733";
        assert_eq!(user_message(&format!("[mp3float @ 0x2] Header missing\n{thread}")), "Header missing");
        assert_eq!(user_message("Guessed Channel Layout for Input Stream #0.0 : stereo"), "it cannot be read");
        let analysis = "[mov @ 0x1] Could not find codec parameters for stream 1 (Audio: aac): unknown codec";
        let with_advice = format!("{analysis}\nConsider increasing the value for the 'analyzeduration' (0) option");
        assert_eq!(user_message(&with_advice), "unknown codec");
    }
}
