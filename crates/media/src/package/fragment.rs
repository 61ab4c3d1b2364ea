//! Reads the samples of the fragmented MP4 files that ffmpeg writes, and writes them as segments.

use std::fs::File;
use std::io::{self, BufReader, Read, Seek, SeekFrom, Write};
use std::path::Path;

use bytes::Bytes;
use mp4_atom::{Codec, DecodeAtom, Encode, Header, Moof, Moov, ReadFrom};
use tracing::subscriber::{NoSubscriber, with_default};

use super::cmaf::{av1_codec_string, codec_string, segment_head};

/// The bit `sample_is_non_sync_sample`.
const NON_SYNC_BIT: u32 = 0x0001_0000;
/// The length of the shortest box header.
const HEAD_BYTES_MIN: u64 = 8;
/// The most boxes that are read, and the most bytes of one box that are kept in memory. Our chunks stay far below both.
const BOXES_MAX: usize = 1_000_000;
const BOX_BYTES_MAX: u64 = 64 << 20;

/// The reason why a file is not the expected fragmented MP4.
#[derive(Debug, thiserror::Error)]
pub(crate) enum FragmentError {
    #[error("the encoder's file could not be read or a segment not written: {0}")]
    Io(#[from] io::Error),
    #[error("the encoder's file is not well-formed MP4: {0}")]
    Malformed(#[from] mp4_atom::Error),
    #[error("the encoder's file is not what was asked for: {0}")]
    Unexpected(String),
}

pub(crate) fn unexpected(text: impl Into<String>) -> FragmentError {
    FragmentError::Unexpected(text.into())
}

/// One encoded video frame or one encoded block of audio.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Sample {
    /// Position in its file, in bytes.
    pub(crate) offset: u64,
    pub(crate) size: u32,
    /// Decode time in its file.
    pub(crate) decode_ticks: u64,
    pub(crate) duration_ticks: u32,
    /// Display time relative to `decode_ticks`.
    pub(crate) composition_offset: i64,
    pub(crate) is_sync: bool,
}

impl Sample {
    /// The position of the first byte after the sample.
    pub(crate) fn end(&self) -> u64 {
        self.offset.saturating_add(u64::from(self.size))
    }

    fn presentation_ticks(&self) -> i64 {
        i64::try_from(self.decode_ticks).unwrap_or(i64::MAX).saturating_add(self.composition_offset)
    }
}

/// The duration of these samples together.
pub(crate) fn total_ticks(samples: &[Sample]) -> u64 {
    samples.iter().map(|sample| u64::from(sample.duration_ticks)).sum()
}

/// A fragmented MP4 file with one track.
#[derive(Debug)]
pub(crate) struct FragmentedTrack {
    file: File,
    /// `ftyp` and `moov`.
    pub(crate) init: Bytes,
    /// RFC 6381 codec string.
    pub(crate) codecs: String,
    pub(crate) timescale: u32,
    track_id: u32,
    pub(crate) samples: Vec<Sample>,
    movie: Moov,
    /// The position of the first box that has not been read yet.
    position: u64,
}

impl FragmentedTrack {
    /// Reads all boxes of `path` except the media itself.
    pub(crate) fn open(path: &Path) -> Result<Self, FragmentError> {
        Self::open_growing(path)?.ok_or_else(|| unexpected("no moov"))
    }

    /// Reads a file that is still being written. Returns `None` if its header is not complete yet.
    pub(crate) fn open_growing(path: &Path) -> Result<Option<Self>, FragmentError> {
        let file = match File::open(path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            file => file?,
        };
        let (mut init, mut position, mut movie) = (Vec::new(), 0, None);
        let mut boxes = Boxes::at(&file, position)?;
        while movie.is_none()
            && let Some(found) = boxes.next()?
        {
            if matches!(found.header.kind.as_ref(), b"ftyp" | b"moov") {
                let body = boxes.body(&found)?;
                found.header.encode(&mut init)?;
                init.extend_from_slice(&body);
                if found.header.kind.as_ref() == b"moov" {
                    // The parser warns about boxes that it does not know (`fiel` in AV1 files) and continues. These
                    // warnings are suppressed.
                    let decode = || Moov::decode_atom(&found.header, &mut body.as_slice());
                    movie = Some(with_default(NoSubscriber::default(), decode)?);
                }
            }
            position = boxes.skip(&found)?;
        }
        let Some(movie) = movie else { return Ok(None) };
        let (track_id, timescale, codecs) = describe(&movie)?;
        let mut track =
            Self { file, init: init.into(), codecs, timescale, track_id, samples: Vec::new(), movie, position };
        track.read_new_boxes()?;
        Ok(Some(track))
    }

    /// Reads the boxes that were written since the last call.
    pub(crate) fn read_new_boxes(&mut self) -> Result<(), FragmentError> {
        let mut boxes = Boxes::at(&self.file, self.position)?;
        while let Some(found) = boxes.next()? {
            if found.header.kind.as_ref() == b"moof" {
                // The next box contains the media. The fragment counts only once that box is complete.
                if !boxes.has_whole_box_after(&found)? {
                    break;
                }
                let fragment = Moof::decode_atom(&found.header, &mut boxes.body(&found)?.as_slice())?;
                append_samples(&mut self.samples, &fragment, &self.movie, found.start)?;
            }
            self.position = boxes.skip(&found)?;
        }
        Ok(())
    }

    /// Checks that the frames follow each other at intervals of `frame_ticks`, and moves the first one to time 0.
    ///
    /// Encoders that reorder frames start late. Negative composition offsets undo this delay without an edit list.
    pub(crate) fn align_frames(&mut self, frame_ticks: u32) -> Result<(), FragmentError> {
        let mut shown: Vec<i64> = self.samples.iter().map(Sample::presentation_ticks).collect();
        shown.sort_unstable();
        let Some(&first) = shown.first() else { return Ok(()) };
        for (time, index) in shown.iter().zip(0_i64..) {
            if *time != first + index * i64::from(frame_ticks) {
                return Err(unexpected(format!(
                    "frame {index} is shown at {} instead of {}",
                    time - first,
                    index * i64::from(frame_ticks)
                )));
            }
        }
        for (sample, index) in self.samples.iter_mut().zip(0_u64..) {
            let shown = sample.presentation_ticks() - first;
            sample.decode_ticks = index * u64::from(frame_ticks);
            sample.duration_ticks = frame_ticks;
            sample.composition_offset = shown - i64::try_from(sample.decode_ticks).unwrap_or(i64::MAX);
        }
        Ok(())
    }

    /// Lets each frame last until the next one, and the last one until `frames` have passed. They must not be reordered.
    pub(crate) fn hold_frames(&mut self, frame_ticks: u32, frames: u64) -> Result<(), FragmentError> {
        let Some((first, last)) = self.samples.first().zip(self.samples.last()) else { return Ok(()) };
        let step = u64::from(frame_ticks);
        let mut end_ticks = (first.decode_ticks + frames * step).max(last.decode_ticks + step);
        for sample in self.samples.iter_mut().rev() {
            sample.duration_ticks = u32::try_from(end_ticks.saturating_sub(sample.decode_ticks)).unwrap_or(0);
            if sample.duration_ticks == 0 || sample.duration_ticks % frame_ticks != 0 || sample.composition_offset != 0
            {
                return Err(unexpected(format!("a frame is shown at {}", sample.presentation_ticks())));
            }
            end_ticks = sample.decode_ticks;
        }
        Ok(())
    }

    /// Writes the samples in `range` as segment `number`, and returns its size in bytes.
    ///
    /// `start_ticks` is the decode time of the first sample.
    pub(crate) fn write_segment(
        &mut self,
        range: std::ops::Range<usize>,
        number: u32,
        start_ticks: u64,
        out: &mut impl Write,
    ) -> Result<u64, FragmentError> {
        let samples = self.samples.get(range).ok_or_else(|| unexpected("fewer samples than the segment needs"))?;
        if !samples.first().is_some_and(|sample| sample.is_sync) {
            return Err(unexpected(format!("segment {number} does not begin with a keyframe")));
        }
        let media_len: u64 = samples.iter().map(|sample| u64::from(sample.size)).sum();
        let head = segment_head(self.track_id, samples, number, start_ticks, media_len)?;
        out.write_all(&head)?;
        for run in contiguous_runs(samples) {
            self.file.seek(SeekFrom::Start(run.start))?;
            let copied = io::copy(&mut (&self.file).take(run.end - run.start), out)?;
            if copied != run.end - run.start {
                return Err(unexpected("the media ends early"));
            }
        }
        Ok(u64::try_from(head.len()).unwrap_or(u64::MAX) + media_len)
    }
}

/// A box whose header has been read.
struct FoundBox {
    header: Header,
    start: u64,
    body_start: u64,
    body_len: u64,
}

/// Iterates over the complete boxes of a file.
struct Boxes<'a> {
    reader: BufReader<&'a File>,
    at: u64,
    file_len: u64,
    remaining: usize,
}

impl<'a> Boxes<'a> {
    fn at(file: &'a File, at: u64) -> Result<Self, FragmentError> {
        let file_len = file.metadata()?.len();
        let mut reader = BufReader::new(file);
        reader.seek(SeekFrom::Start(at))?;
        Ok(Self { reader, at, file_len, remaining: BOXES_MAX })
    }

    /// Returns the next box, or `None` at the end of the file or if the box is incomplete.
    fn next(&mut self) -> Result<Option<FoundBox>, FragmentError> {
        if self.remaining == 0 || self.file_len.saturating_sub(self.at) < HEAD_BYTES_MIN {
            return Ok(None);
        }
        self.remaining -= 1;
        let Some(header) = Option::<Header>::read_from(&mut self.reader)? else { return Ok(None) };
        let body_start = self.reader.stream_position()?;
        // The writer fills in the size only when it is known.
        let Some(body_len) = header.size.and_then(|size| u64::try_from(size).ok()) else { return Ok(None) };
        let is_whole = body_start.saturating_add(body_len) <= self.file_len;
        Ok(is_whole.then_some(FoundBox { header, start: self.at, body_start, body_len }))
    }

    fn body(&mut self, found: &FoundBox) -> Result<Vec<u8>, FragmentError> {
        if found.body_len > BOX_BYTES_MAX {
            return Err(unexpected(format!("a box of {} bytes", found.body_len)));
        }
        self.reader.seek(SeekFrom::Start(found.body_start))?;
        let mut body = Vec::new();
        (&mut self.reader).take(found.body_len).read_to_end(&mut body)?;
        Ok(body)
    }

    /// Returns true if the box after this one is complete.
    fn has_whole_box_after(&mut self, found: &FoundBox) -> Result<bool, FragmentError> {
        self.at = found.body_start + found.body_len;
        self.reader.seek(SeekFrom::Start(self.at))?;
        Ok(self.next()?.is_some())
    }

    /// Moves to the end of this box and returns that position.
    fn skip(&mut self, found: &FoundBox) -> Result<u64, FragmentError> {
        self.at = found.body_start + found.body_len;
        self.reader.seek(SeekFrom::Start(self.at))?;
        Ok(self.at)
    }
}

/// Appends the samples of a `moof` that begins at byte `start` of the file.
pub(crate) fn append_samples(
    samples: &mut Vec<Sample>,
    fragment: &Moof,
    movie: &Moov,
    start: u64,
) -> Result<(), FragmentError> {
    let [traf] = fragment.traf.as_slice() else { return Err(unexpected("a moof with several tracks")) };
    let trex = movie.mvex.as_ref().and_then(|mvex| mvex.trex.iter().find(|trex| trex.track_id == traf.tfhd.track_id));
    let default =
        |own: Option<u32>, in_trex: fn(&mp4_atom::Trex) -> u32| own.or_else(|| trex.map(in_trex)).unwrap_or(0);
    let duration = default(traf.tfhd.default_sample_duration, |trex| trex.default_sample_duration);
    let size = default(traf.tfhd.default_sample_size, |trex| trex.default_sample_size);
    let flags = default(traf.tfhd.default_sample_flags, |trex| trex.default_sample_flags);
    let mut decode_ticks =
        traf.tfdt.as_ref().ok_or_else(|| unexpected("a fragment without a time"))?.base_media_decode_time;
    for trun in &traf.trun {
        let data_offset = trun.data_offset.and_then(|offset| u64::try_from(offset).ok());
        let mut offset = start + data_offset.ok_or_else(|| unexpected("a run without a data offset"))?;
        for entry in &trun.samples {
            let size = entry.size.unwrap_or(size);
            let duration_ticks = entry.duration.unwrap_or(duration);
            samples.push(Sample {
                offset,
                size,
                decode_ticks,
                duration_ticks,
                composition_offset: entry.cts.unwrap_or(0),
                is_sync: entry.flags.unwrap_or(flags) & NON_SYNC_BIT == 0,
            });
            offset += u64::from(size);
            decode_ticks += u64::from(duration_ticks);
        }
    }
    Ok(())
}

/// Returns the track id, timescale and codec string of the only track.
pub(crate) fn describe(movie: &Moov) -> Result<(u32, u32, String), FragmentError> {
    let [trak] = movie.trak.as_slice() else { return Err(unexpected("not exactly one track")) };
    let codecs = match trak.mdia.minf.stbl.stsd.codecs.as_slice() {
        [Codec::Avc1(avc1)] => codec_string(&avc1.avcc),
        [Codec::Av01(av01)] => av1_codec_string(&av01.av1c),
        [Codec::Mp4a(mp4a)] => {
            let config = &mp4a.esds.es_desc.dec_config;
            match &config.dec_specific {
                Some(specific) => format!("mp4a.{:x}.{}", config.object_type_indication, specific.profile),
                None => format!("mp4a.{:x}", config.object_type_indication),
            }
        }
        _ => return Err(unexpected("another codec")),
    };
    Ok((trak.tkhd.track_id, trak.mdia.mdhd.timescale, codecs))
}

/// Returns the byte ranges of the samples. Adjacent ones are merged.
fn contiguous_runs(samples: &[Sample]) -> Vec<std::ops::Range<u64>> {
    let mut runs: Vec<std::ops::Range<u64>> = Vec::new();
    for sample in samples {
        let end = sample.offset + u64::from(sample.size);
        match runs.last_mut() {
            Some(run) if run.end == sample.offset => run.end = end,
            _ => runs.push(sample.offset..end),
        }
    }
    runs
}
