//! Names the kind of a file that is neither video nor sound.

pub(super) const UNKNOWN_KIND: &str = "This is not a video file of a supported kind (MP4, QuickTime, WebM, Matroska, MPEG-TS, MPEG-PS, AVI, FLV, Ogg, ASF, MXF, DV, animated GIF or animated PNG), nor sound (MP3, WAV, FLAC, AAC, AIFF, CAF or AMR).";

/// Returns a sentence that tells the user why the file is refused. It names the kind of file if that is known. The page
/// replaces the sentence unless the file name looks like a video (`web-svc/ui/src/video/file-sender/upload-request.ts`).
pub(super) fn refusal_reason(head: &[u8]) -> &'static str {
    const SIGNATURES: [(&[u8], &str); 14] = [
        (b"#EXTM3U", "This is an HLS playlist, not a video file."),
        (b"ffconcat", "This is an ffconcat script, not a video file."),
        (b"v=0", "This is an SDP session description, not a video file."),
        (b"RIFF", "This is a RIFF file that contains neither video nor sound."),
        (b"\x89PNG", "This is a PNG picture, not a video file."),
        (&[0xFF, 0xD8, 0xFF], "This is a JPEG picture, not a video file."),
        (b"%PDF", "This is a PDF document, not a video file."),
        (b"PK\x03\x04", "This is a ZIP archive, not a video file."),
        (&[0x1F, 0x8B], "This is a gzip archive, not a video file."),
        (b"7z\xBC\xAF", "This is a 7-Zip archive, not a video file."),
        (b"Rar!", "This is a RAR archive, not a video file."),
        (b"\x7FELF", "This is a program, not a video file."),
        (b"MZ", "This is a program, not a video file."),
        (&[0, 0, 1, 0xB3], "This is a bare MPEG video stream without a container."),
    ];
    if let [b'R', b'I', b'F', b'F', _, _, _, _, b'W', b'E', b'B', b'P', rest @ ..] = head {
        // The flags of an extended file (RFC 9649, section 2.7).
        let is_animated = matches!(rest, [b'V', b'P', b'8', b'X', _, _, _, _, flags, ..] if flags & 2 != 0);
        return if is_animated {
            "This is an animated WebP picture, which cannot be read here. Save it as a GIF or an MP4 video and upload that."
        } else {
            "This is a WebP picture, not a video file."
        };
    }
    let text = head.strip_prefix("\u{feff}".as_bytes()).unwrap_or(head).trim_ascii_start();
    if let Some((_, reason)) = SIGNATURES.iter().find(|(magic, _)| head.starts_with(magic) || text.starts_with(magic)) {
        return reason;
    }
    let contains = |needle: &[u8]| head.windows(needle.len()).any(|window| window == needle);
    if text.starts_with(b"<") {
        if contains(b"<MPD") {
            return "This is a DASH manifest, not a video file.";
        }
        return if contains(b"<svg") {
            "This is an SVG picture, not a video file."
        } else {
            "This is an XML or HTML document, not a video file."
        };
    }
    if head.iter().all(|&byte| byte == 0) {
        return "The file contains only zero bytes.";
    }
    if is_text(head) {
        return "This is a text file, not a video file.";
    }
    UNKNOWN_KIND
}

fn is_text(head: &[u8]) -> bool {
    let valid = match std::str::from_utf8(head) {
        Ok(_) => true,
        // The last character may be incomplete.
        Err(error) => error.valid_up_to() + 4 > head.len(),
    };
    valid && head.iter().all(|&byte| byte >= 0x20 || matches!(byte, b'\t' | b'\n' | b'\r' | 0x0C | 0x1B))
}
