//! Makes the poster that somebody chose: from an uploaded picture, or from a frame of a stored rendition.

use std::io::ErrorKind;
use std::path::Path;

use bytes::Bytes;
use tempfile::TempDir;
use tokio_util::sync::CancellationToken;
use triton_media_plan::FramePlace;

use super::small_poster::BOTH_SIZES;
use crate::{
    Pipeline,
    encode::video_input::InputContext,
    error::{PipelineError, SourceFault},
    ffmpeg::{
        command::Arguments,
        messages::{reports_external_problem, user_message},
        runner::{RunError, private_directory},
    },
};

const OPERATION: &str = "make the chosen poster";
const PICTURE_FILE: &str = "upload";
const VIDEO_FILE: &str = "video.mp4";
/// ffmpeg's name of the PNG format.
const PNG: &str = "png_pipe";
/// Cameras write the Exif data before the picture, and its parts have at most 64 KiB.
const EXIF_END_MAX: usize = 128 * 1024;

impl Pipeline {
    /// Turns a JPEG, PNG or WebP picture into a JPEG of this size, in pixels. If the proportions differ, only its
    /// middle is kept. Transparent parts become white. The result contains nothing else of the file, such as the place
    /// where a photo was taken.
    ///
    /// # Errors
    /// [`PipelineError::Source`] if the file is no such picture, or too large to decode.
    pub async fn poster_of_picture(
        &self,
        picture: &[u8],
        (width, height): (u32, u32),
        work_dir: &Path,
        cancel: &CancellationToken,
    ) -> Result<Bytes, PipelineError> {
        let _permit = self.chosen_posters.acquire(cancel).await?;
        let (directory, mut arguments, upright) = self.picture_input(OPERATION, picture, work_dir).await?;
        let graph = format!(
            "color=white:s={width}x{height}[ground];\
             [0:v]{upright}crop='min(iw,ih*{width}/{height})':'min(ih,iw*{height}/{width})',\
             scale={width}:{height},format=rgba[picture];[ground][picture]overlay=shortest=1:format=gbrp,\
             scale=out_color_matrix=bt601:out_range=pc,format=yuvj420p,setsar=1,sidedata=delete,{BOTH_SIZES}"
        );
        arguments.option("-filter_complex", graph);
        let poster = self.render_poster(arguments, InputContext::default(), directory.path(), 0.0, cancel).await;
        poster.map_err(|error| picture_error(OPERATION, error))
    }

    /// Writes an uploaded picture into a new directory. Returns the directory, the arguments with which ffmpeg reads
    /// the picture there, and the beginning of a filter graph that turns it upright.
    pub(super) async fn picture_input(
        &self,
        operation: &'static str,
        picture: &[u8],
        work_dir: &Path,
    ) -> Result<(TempDir, Arguments, &'static str), PipelineError> {
        let demuxer =
            picture_demuxer(picture).ok_or(SourceFault::NotAVideo("This is no JPEG, PNG or WebP picture."))?;
        let directory = private_directory(operation, work_dir)?;
        let failed = |error| PipelineError::transient(operation, error);
        let picture = if demuxer == PNG { &without_png_metadata(picture)[..] } else { picture };
        tokio::fs::write(directory.path().join(PICTURE_FILE), picture).await.map_err(failed)?;
        let mut arguments = self.common_arguments();
        arguments.words("-protocol_whitelist file -codec_whitelist mjpeg,png,webp -threads 1 -noautorotate");
        arguments
            .option("-max_pixels", self.settings.limits.pixels_max)
            .option("-f", demuxer)
            .option("-i", PICTURE_FILE);
        // Only some versions of ffmpeg turn photos by themselves.
        Ok((directory, arguments, upright_filter(orientation(picture))))
    }

    /// Returns a frame as a JPEG of this size, in pixels. `segments` are the init segment of the rendition, and the
    /// segment that contains the frame.
    ///
    /// # Errors
    /// [`PipelineError::Transient`] if ffmpeg fails.
    pub async fn poster_of_frame(
        &self,
        place: &FramePlace,
        segments: [Bytes; 2],
        (width, height): (u32, u32),
        work_dir: &Path,
        cancel: &CancellationToken,
    ) -> Result<Bytes, PipelineError> {
        let _permit = self.chosen_posters.acquire(cancel).await?;
        let directory = private_directory(OPERATION, work_dir)?;
        let failed = |error| PipelineError::transient(OPERATION, error);
        tokio::fs::write(directory.path().join(VIDEO_FILE), segments.concat()).await.map_err(failed)?;
        let mut arguments = self.ffmpeg_local_input(VIDEO_FILE);
        // `fps` drops all frames before the last one that has begun at time 0.
        let graph = format!(
            "[0:v]setpts=PTS-STARTPTS-{}/1000/TB,fps=1:round=up:start_time=0,\
             scale={width}:{height}:in_color_matrix=bt709:out_color_matrix=bt601:out_range=pc,format=yuvj420p,setsar=1,{BOTH_SIZES}",
            place.offset_ms
        );
        arguments.option("-filter_complex", graph);
        let poster = self.render_poster(arguments, InputContext::default(), directory.path(), 0.0, cancel).await;
        poster.map_err(|error| error.for_operation(OPERATION))
    }
}

/// Tells an unreadable picture from a failure of the machine.
pub(super) fn picture_error(operation: &'static str, error: RunError) -> PipelineError {
    match error {
        RunError::Failed { stderr, .. } if !reports_external_problem(&stderr) => {
            SourceFault::Undecodable(user_message(&stderr)).into()
        }
        // ffmpeg can end without an error although it could decode nothing.
        RunError::Read(error) if error.kind() == ErrorKind::NotFound => {
            SourceFault::Undecodable("it cannot be read".to_owned()).into()
        }
        other => other.for_operation(operation),
    }
}

/// Leaves out texts and colour profiles: a few hundred kilobytes of them can decompress to gigabytes.
fn without_png_metadata(picture: &[u8]) -> Vec<u8> {
    let (signature, mut rest) = picture.split_at(picture.len().min(8));
    let mut kept = signature.to_vec();
    while let Some(len) = rest.first_chunk::<4>() {
        // The stated length leaves out itself, the type and the checksum, of four bytes each.
        let chunk_len = (u32::from_be_bytes(*len) as usize).saturating_add(12);
        let (chunk, after) = rest.split_at(chunk_len.min(rest.len()));
        if matches!(chunk.get(4..8), Some(b"IHDR" | b"PLTE" | b"tRNS" | b"IDAT" | b"IEND")) {
            kept.extend_from_slice(chunk);
        }
        rest = after;
    }
    kept
}

/// ffmpeg's name of a picture's format.
fn picture_demuxer(picture: &[u8]) -> Option<&'static str> {
    match picture {
        [0xFF, 0xD8, 0xFF, ..] => Some("jpeg_pipe"),
        [0x89, b'P', b'N', b'G', ..] => Some(PNG),
        [b'R', b'I', b'F', b'F', _, _, _, _, b'W', b'E', b'B', b'P', ..] => Some("webp_pipe"),
        _ => None,
    }
}

/// The orientation in the Exif data of a JPEG: 1 to 8, or `None` if it is unknown.
fn orientation(picture: &[u8]) -> Option<usize> {
    const MARK: &[u8] = b"Exif\0\0";
    const ORIENTATION: usize = 0x0112;
    let head = picture.get(..EXIF_END_MAX).unwrap_or(picture);
    let tiff = head.get(head.windows(MARK.len()).position(|bytes| bytes == MARK)? + MARK.len()..)?;
    let is_little_endian = tiff.starts_with(b"II");
    let number = |at: usize, len_bytes: usize| {
        let bytes = tiff.get(at..)?.get(..len_bytes)?;
        let append = |number: usize, byte: &u8| (number << 8) | usize::from(*byte);
        Some(if is_little_endian { bytes.iter().rfold(0, append) } else { bytes.iter().fold(0, append) })
    };
    let directory = number(4, 4)?;
    let mut entries = (0..number(directory, 2)?).map(|entry| directory + 2 + 12 * entry);
    number(entries.find(|entry| number(*entry, 2) == Some(ORIENTATION))? + 8, 2)
}

/// The beginning of a filter graph that turns a picture with this orientation upright.
fn upright_filter(orientation: Option<usize>) -> &'static str {
    match orientation {
        Some(2) => "hflip,",
        Some(3) => "hflip,vflip,",
        Some(4) => "vflip,",
        Some(5) => "transpose=cclock_flip,",
        Some(6) => "transpose=clock,",
        Some(7) => "transpose=clock_flip,",
        Some(8) => "transpose=cclock,",
        _ => "",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn png_keeps_only_the_chunks_of_the_picture() {
        let chunk = |kind: &[u8; 4], content: &[u8]| {
            let len = u32::try_from(content.len()).unwrap();
            [&len.to_be_bytes()[..], kind, content, b"sum!"].concat()
        };
        let signature = b"\x89PNG\r\n\x1a\n";
        let (header, text, data) = (chunk(b"IHDR", b"size"), chunk(b"zTXt", b"a bomb"), chunk(b"IDAT", b"pixels"));
        let png = [&signature[..], &header, &text, &data, b"\0\0\0\x09IDATcut"].concat();
        let expected = [&signature[..], &header, &data, b"\0\0\0\x09IDATcut"].concat();
        assert_eq!(without_png_metadata(&png), expected);
        assert_eq!(without_png_metadata(b"\x89PNG"), b"\x89PNG");
    }

    #[test]
    fn orientation_is_read_in_both_byte_orders() {
        let photo = |tiff: &[u8]| [&b"\xff\xd8\xff\xe1\0\0Exif\0\0"[..], tiff].concat();
        let little = b"II*\0\x08\0\0\0\x02\0\x0f\x01\x02\0\0\0\0\0\0\0\0\0\x12\x01\x03\0\x01\0\0\0\x06\0\0\0";
        let big = b"MM\0*\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01\0\x08\0\0";
        assert_eq!((orientation(&photo(little)), orientation(&photo(big))), (Some(6), Some(8)));
        assert_eq!(orientation(&photo(b"II*\0\xff\xff\xff\xff")), None);
        assert_eq!(orientation(b"\xff\xd8\xff"), None);
    }
}
