//! Properties of the first decoded frame, which are more reliable than those of the container. Pure.

use serde::Deserialize;
use triton_media_plan::{Colour, Gamut};

/// The matrices that ffmpeg 7 can convert from.
const CONVERTIBLE: [&str; 7] = ["unknown", "bt709", "fcc", "bt470bg", "smpte170m", "smpte240m", "bt2020nc"];

/// The first decoded frame, as ffprobe describes it.
#[derive(Debug, Default, Deserialize)]
pub(crate) struct Frame {
    pub(crate) pts: Option<i64>,
    pub(crate) best_effort_timestamp: Option<i64>,
    pub(crate) width: Option<u32>,
    pub(crate) height: Option<u32>,
    pub(crate) pix_fmt: Option<String>,
    pub(crate) sample_aspect_ratio: Option<String>,
    /// 0 if the frame depends on others.
    #[serde(rename = "key_frame")]
    pub(crate) key: Option<i64>,
    #[serde(rename = "interlaced_frame")]
    pub(crate) interlaced: Option<i64>,
    /// `I`, `P` or `B`.
    #[serde(default)]
    pub(crate) pict_type: String,
    pub(crate) color_space: Option<String>,
    pub(crate) color_transfer: Option<String>,
    pub(crate) color_primaries: Option<String>,
    #[serde(default)]
    pub(crate) side_data_list: Vec<SideData>,
    /// True if this frame or one of the next carries closed captions.
    #[serde(skip)]
    pub(crate) has_captions: bool,
    /// The result of [`has_few_references`] for this frame and the next ones.
    #[serde(skip)]
    pub(crate) has_few_references: bool,
    /// True if the decoder may return earlier frames although it cannot decode them.
    #[serde(skip)]
    pub(crate) is_after_broken_ones: bool,
}

#[derive(Debug, Deserialize)]
pub(crate) struct SideData {
    #[serde(default, rename = "side_data_type")]
    kind: String,
}

impl Frame {
    /// Returns true if the frame has a timestamp.
    pub(crate) fn has_time(&self) -> bool {
        self.pts.or(self.best_effort_timestamp).is_some()
    }

    pub(crate) fn pixels(&self) -> u64 {
        u64::from(self.width.unwrap_or(0)) * u64::from(self.height.unwrap_or(0))
    }

    /// Returns how to interpret the sample values. If the source does not state it, the frame size decides.
    pub(crate) fn colour(&self) -> Colour {
        match self.color_transfer.as_deref() {
            Some("smpte2084") => return Colour::Pq,
            Some("arib-std-b67") => return Colour::Hlg,
            _ => {}
        }
        match self.color_space.as_deref() {
            Some("bt709") => Colour::Bt709,
            Some("bt2020nc" | "bt2020c") => Colour::Bt2020,
            Some("bt470bg" | "smpte170m" | "fcc") => Colour::Bt601,
            _ if self.is_high_definition() => Colour::Bt709,
            _ => Colour::Bt601,
        }
    }

    /// Players draw the line here. A film in HD can have fewer than 720 lines.
    fn is_high_definition(&self) -> bool {
        let [width, height] = [self.width, self.height].map(Option::unwrap_or_default);
        width.min(height) > 576 || width.max(height) >= 1280
    }

    /// Returns true if the frame carries closed captions (CEA-608 or 708).
    pub(crate) fn carries_captions(&self) -> bool {
        self.side_data_list.iter().any(|data| data.kind.contains("Closed Captions"))
    }

    /// Returns the colour gamut of a source with standard dynamic range. Others count as BT.709, because tone mapping
    /// converts them.
    pub(crate) fn gamut(&self) -> Gamut {
        match (self.colour(), self.color_primaries.as_deref()) {
            (Colour::Pq | Colour::Hlg, _) => Gamut::Bt709,
            (_, Some("bt2020")) | (Colour::Bt2020, Some("unknown" | "reserved") | None) => Gamut::Bt2020,
            (_, Some("smpte431" | "smpte432")) => Gamut::P3,
            _ => Gamut::Bt709,
        }
    }

    /// Returns true if the source names a reserved matrix, or one that ffmpeg 7 refuses to convert.
    pub(crate) fn has_unsupported_matrix(&self) -> bool {
        let is_rgb = self.pix_fmt.as_deref().is_some_and(|format| !format.starts_with("yuv"));
        let is_convertible = |matrix: &str| CONVERTIBLE.contains(&matrix) || (is_rgb && matrix == "gbr");
        self.color_space.as_deref().is_some_and(|matrix| !is_convertible(matrix))
    }
}

/// Returns true if others refer to fewer than half of these consecutive frames. ffprobe does not say that, but the depth of
/// the reordering tells how many B-frames of a run are references: none, the middle one, or every second.
pub(crate) fn has_few_references(frames: &[Frame], reordered_frames: u32) -> bool {
    let unreferenced = |run: &[Frame]| match (reordered_frames, run.len()) {
        (0 | 1, count) | (_, count @ (0 | 1)) => count,
        (2, count) => count - 1,
        (_, count) => count.div_ceil(2),
    };
    frames.split(|frame| frame.pict_type != "B").map(unreferenced).sum::<usize>() * 2 > frames.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn frame(matrix: &str, primaries: &str, transfer: &str) -> Frame {
        let text = |text: &str| Some(text.to_owned());
        Frame {
            pix_fmt: text("yuv420p"),
            color_space: text(matrix),
            color_primaries: text(primaries),
            color_transfer: text(transfer),
            ..Frame::default()
        }
    }

    #[test]
    fn three_b_frames_leave_few_references_unless_they_form_a_pyramid() {
        let has_few = |types: &str, reordered_frames| {
            let frames = types.chars().map(|kind| Frame { pict_type: kind.into(), ..Frame::default() });
            has_few_references(&frames.collect::<Vec<_>>(), reordered_frames)
        };
        assert!(has_few("IBBBPBBBP", 1));
        assert!(!has_few("IBBBPBBBP", 2));
        assert!(!has_few("IBPBPBP", 1));
        assert!(!has_few("IBBBBBBBP", 3));
    }

    #[test]
    fn film_without_a_matrix_has_that_of_its_size() {
        let colour =
            |[width, height]: [u32; 2]| Frame { width: Some(width), height: Some(height), ..Frame::default() }.colour();
        assert_eq!([[1600, 672], [1280, 534], [800, 600]].map(colour), [Colour::Bt709; 3]);
        assert_eq!([[1024, 576], [480, 854]].map(colour), [Colour::Bt601; 2]);
    }

    #[test]
    fn wide_gamut_is_detected_by_primaries_or_else_by_matrix() {
        let gamut = |matrix, primaries, transfer| frame(matrix, primaries, transfer).gamut();
        assert_eq!(gamut("bt2020nc", "bt2020", "bt2020-10"), Gamut::Bt2020);
        assert_eq!(gamut("bt2020nc", "unknown", "unknown"), Gamut::Bt2020);
        assert_eq!(gamut("bt709", "smpte432", "bt709"), Gamut::P3);
        assert_eq!(gamut("bt709", "bt709", "bt709"), Gamut::Bt709);
        assert_eq!(gamut("bt2020nc", "bt2020", "smpte2084"), Gamut::Bt709, "tone mapping converts these");
    }

    #[test]
    fn only_matrices_that_ffmpeg_cannot_convert_are_unsupported() {
        let is_unsupported = |matrix| frame(matrix, "unknown", "unknown").has_unsupported_matrix();
        assert!(["reserved", "ycgco", "ictcp", "bt2020c", "gbr"].into_iter().all(is_unsupported));
        assert!(!["unknown", "bt709", "smpte170m", "bt2020nc"].into_iter().any(is_unsupported));
        assert!(!Frame { pix_fmt: Some("gbrp".to_owned()), ..frame("gbr", "bt709", "bt709") }.has_unsupported_matrix());
    }
}
