//! Divides the output of a live encoder, one fragmented MP4 with all renditions, into their segments.

use std::collections::VecDeque;

use bytes::{Bytes, BytesMut};
use mp4_atom::{Decode as _, Encode as _, Moof, Moov};
use tracing::subscriber::{NoSubscriber, with_default};
use triton_media_plan::{BLOCK_SAMPLES, LiveFormat, PLACE_BOX, Place};

use crate::{
    PipelineError,
    package::{
        cmaf::{TRACK_ID, segment_head},
        fragment::{FragmentError, Sample, append_samples, describe, unexpected},
    },
};

/// The most output that may wait for the rest of its segment.
const WAITING_BYTES_MAX: usize = 64 << 20;

/// One segment of all renditions.
#[derive(Debug)]
pub struct LiveSegment {
    /// The number in the time of the original, from 1.
    pub number: u32,
    /// The rungs, and then the audio.
    tracks: Vec<TrackPart>,
    /// Their init segments. Only segment 1 has them.
    pub inits: Vec<TrackInit>,
}

#[derive(Debug)]
struct TrackPart {
    samples: Vec<Sample>,
    sample_ticks: u32,
    media: Vec<u8>,
}

impl LiveSegment {
    /// The files of the rungs and of the audio. The audio states the place, so that the storage alone tells it to the next run.
    pub fn files(&self, place: Place) -> Result<Vec<Bytes>, PipelineError> {
        let mut files = Vec::new();
        for TrackPart { samples, sample_ticks, media } in &self.tracks {
            let start_ticks = u64::from(place.number - 1) * samples.len() as u64 * u64::from(*sample_ticks);
            let even: Vec<_> =
                samples.iter().map(|sample| Sample { duration_ticks: *sample_ticks, ..*sample }).collect();
            let head = segment_head(TRACK_ID, &even, place.number, start_ticks, media.len() as u64);
            let mut file = head.map_err(|error| PipelineError::transient("write a live segment", error))?;
            file.extend_from_slice(media);
            files.push(file);
        }
        if let Some(audio) = files.last_mut().filter(|_| place.recorded != place.number) {
            audio.extend([PLACE_BOX, &place.recorded.to_be_bytes(), &[place.is_filler.into()]].concat());
        }
        Ok(files.into_iter().map(Bytes::from).collect())
    }
}

/// The init segment of a rendition.
#[derive(Debug)]
pub struct TrackInit {
    pub content: Bytes,
    pub codecs: String,
}

/// Counts samples instead of reading their times, because the filters make both tracks regular.
pub(super) struct Splitter<'a> {
    format: &'a LiveFormat,
    number: u32,
    frame_step: u32,
    buffer: BytesMut,
    file_type: Bytes,
    movie: Option<Moov>,
    tracks: Vec<VecDeque<(Sample, Bytes)>>,
    waiting_bytes: usize,
    has_skipped_priming: bool,
}

impl<'a> Splitter<'a> {
    pub(super) fn new(format: &'a LiveFormat, number: u32, frame_step: u32) -> Self {
        let (buffer, file_type, tracks) = (BytesMut::new(), Bytes::new(), Vec::new());
        Self {
            format,
            number,
            frame_step,
            buffer,
            file_type,
            movie: None,
            tracks,
            waiting_bytes: 0,
            has_skipped_priming: false,
        }
    }

    pub(super) fn push(&mut self, piece: &[u8]) -> Result<(), FragmentError> {
        self.buffer.extend_from_slice(piece);
        if self.buffer.len() + self.waiting_bytes > WAITING_BYTES_MAX {
            return Err(unexpected("one track is far ahead of another"));
        }
        while let Some((kind, mut len)) = whole_box(&self.buffer) {
            if &kind == b"moof" {
                let Some((_, media_len)) = whole_box(&self.buffer[len..]) else { break };
                len += media_len;
            }
            let content = self.buffer.split_to(len).freeze();
            match &kind {
                b"ftyp" => self.file_type = content,
                b"moov" => {
                    let movie = with_default(NoSubscriber::default(), || Moov::decode(&mut &content[..]))?;
                    (self.tracks, self.movie) = (vec![VecDeque::new(); movie.trak.len()], Some(movie));
                }
                b"moof" => self.take_fragment(&content)?,
                _ => {}
            }
        }
        Ok(())
    }

    /// Returns true if much more audio than video has arrived.
    pub(super) fn is_audio_ahead(&self) -> bool {
        self.tracks.last().is_some_and(|audio| audio.len() > 4 * self.format.segment_blocks() as usize)
    }

    /// Returns true if much more video than audio has arrived.
    pub(super) fn is_video_ahead(&self) -> bool {
        let frames = self.format.segment_frames() / self.frame_step;
        self.tracks.first().is_some_and(|video| video.len() > 4 * frames as usize)
    }

    pub(super) fn next_segment(&mut self) -> Result<Option<LiveSegment>, FragmentError> {
        let video =
            (self.format.segment_frames() / self.frame_step, self.format.frame_rate.frame_ticks() * self.frame_step);
        let mut shapes = vec![video; self.tracks.len().saturating_sub(1)];
        shapes.push((self.format.segment_blocks(), BLOCK_SAMPLES));
        let is_short = |(track, (count, _)): (&VecDeque<_>, &(u32, u32))| track.len() < *count as usize;
        if self.tracks.is_empty() || self.tracks.iter().zip(&shapes).any(is_short) {
            return Ok(None);
        }
        let (number, mut tracks) = (self.number, Vec::new());
        for (track, (count, sample_ticks)) in self.tracks.iter_mut().zip(shapes) {
            let (samples, media): (Vec<_>, Vec<_>) = track.drain(..count as usize).unzip();
            if !samples[0].is_sync {
                return Err(unexpected(format!("segment {number} does not begin with a keyframe")));
            }
            let media = media.concat();
            self.waiting_bytes -= media.len();
            tracks.push(TrackPart { samples, sample_ticks, media });
        }
        self.number += 1;
        Ok(Some(LiveSegment { number, tracks, inits: if number == 1 { self.inits()? } else { Vec::new() } }))
    }

    fn take_fragment(&mut self, content: &Bytes) -> Result<(), FragmentError> {
        let movie = self.movie.as_ref().ok_or_else(|| unexpected("no moov"))?;
        let Moof { mfhd, traf } = Moof::decode(&mut &content[..])?;
        for traf in traf {
            let (position, mut samples) = ((traf.tfhd.track_id as usize).wrapping_sub(1), Vec::new());
            append_samples(&mut samples, &Moof { mfhd: mfhd.clone(), traf: vec![traf] }, movie, 0)?;
            let is_audio = position == movie.trak.len().wrapping_sub(1);
            let track = self.tracks.get_mut(position).ok_or_else(|| unexpected("an unknown track"))?;
            for sample in samples {
                let range = usize::try_from(sample.offset).ok().zip(usize::try_from(sample.end()).ok());
                let media = range.and_then(|(start, end)| content.get(start..end));
                let media = media.ok_or_else(|| unexpected("the media ends early"))?;
                // The first block of AAC lies before the start.
                if !is_audio || std::mem::replace(&mut self.has_skipped_priming, true) {
                    self.waiting_bytes += media.len();
                    track.push_back((Sample { composition_offset: 0, ..sample }, Bytes::copy_from_slice(media)));
                }
            }
        }
        Ok(())
    }

    fn inits(&self) -> Result<Vec<TrackInit>, FragmentError> {
        let whole = self.movie.as_ref().ok_or_else(|| unexpected("no moov"))?;
        let init = |trak: &mp4_atom::Trak| {
            let mut movie = Moov { trak: vec![trak.clone()], udta: None, ..whole.clone() };
            movie.trak[0].tkhd.track_id = TRACK_ID;
            // The defaults of all tracks are the same.
            movie.mvex.iter_mut().for_each(|mvex| mvex.trex.truncate(1));
            let mut content = self.file_type.to_vec();
            movie.encode(&mut content)?;
            Ok(TrackInit { content: content.into(), codecs: describe(&movie)?.2 })
        };
        whole.trak.iter().map(init).collect()
    }
}

/// The kind and the length of the first box, if it is complete.
fn whole_box(bytes: &[u8]) -> Option<([u8; 4], usize)> {
    let (size, rest) = bytes.split_first_chunk()?;
    let len = (u32::from_be_bytes(*size) as usize).max(8);
    (len <= bytes.len()).then_some((*rest.first_chunk()?, len))
}
