//! Describes renditions as one MP4 file. Only its index is new: the media are those of the segments. Pure.

use bytes::Bytes;
use mp4_atom::{
    Co64, Ctts, CttsEntry, Decode as _, Edts, Elst, ElstEntry, Encode as _, Ftyp, Moof, Moov, Mvhd, Stbl, Stsc,
    StscEntry, Stss, Stsz, StszSamples, Stts, SttsEntry, Styp, Trak,
};
use serde::{Deserialize, Serialize};
use tracing::subscriber::{NoSubscriber, with_default};
use triton_media_plan::{Presentation, RenditionName, SegmentInfo};

use crate::{
    PipelineError,
    package::fragment::{FragmentError, Sample, append_samples, unexpected},
};

/// A segment describes its samples within this many bytes from its start.
pub const SEGMENT_HEAD_BYTES_MAX: u64 = 64 * 1024;
/// Ticks per second of the durations of the whole file.
const MOVIE_TIMESCALE: u32 = 1000;

/// The media of one segment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Part {
    pub rendition: RenditionName,
    pub segment: u32,
    /// The position of the media in the segment.
    pub offset: u64,
    pub len_bytes: u64,
}

/// Collects the samples of the file.
#[derive(Debug, Default)]
pub struct Index {
    tracks: Vec<IndexedTrack>,
    parts: Vec<Part>,
    media_bytes: u64,
}

#[derive(Debug)]
struct IndexedTrack {
    movie: Moov,
    durations: Vec<SttsEntry>,
    sizes: Vec<u32>,
    keyframes: Vec<u32>,
    composition: Vec<CttsEntry>,
    /// For each segment, its position in the media of the file and its number of samples.
    chunks: Vec<(u64, u32)>,
}

impl Index {
    /// Adds the next track, from its init segment.
    pub fn add_track(&mut self, mut init: &[u8]) -> Result<(), PipelineError> {
        // The parser warns about boxes that it does not know.
        let movie =
            with_default(NoSubscriber::default(), || Ftyp::decode(&mut init).and_then(|_| Moov::decode(&mut init)));
        let (sizes, keyframes, composition, chunks) = Default::default();
        self.tracks.push(IndexedTrack {
            movie: movie.map_err(failed)?,
            durations: Vec::new(),
            sizes,
            keyframes,
            composition,
            chunks,
        });
        Ok(())
    }

    /// Appends a segment of the track at `position`. `head` is its beginning.
    pub fn add_segment(
        &mut self,
        position: usize,
        name: &RenditionName,
        segment: &SegmentInfo,
        head: &[u8],
    ) -> Result<(), PipelineError> {
        let track = self.tracks.get_mut(position).ok_or_else(|| failed("no such track"))?;
        let samples = samples_of(head, &track.movie).map_err(failed)?;
        let count = u32::try_from(samples.len()).map_err(failed)?;
        let (first, last) = samples.first().zip(samples.last()).ok_or_else(|| failed("an empty segment"))?;
        track.chunks.push((self.media_bytes, count));
        for sample in &samples {
            track.add_sample(sample);
        }
        let len_bytes = last.end() - first.offset;
        self.parts.push(Part { rendition: name.clone(), segment: segment.number, offset: first.offset, len_bytes });
        self.media_bytes += len_bytes;
        Ok(())
    }

    /// Returns the beginning of the file, and the parts that follow it. `presentation` has the languages.
    pub fn finish(self, presentation: &Presentation) -> Result<(Bytes, Vec<Part>), PipelineError> {
        let mut head = Vec::new();
        // The first pass only measures the head. Its length does not depend on the values of the offsets.
        for _ in 0..2 {
            let media_start = head.len() as u64;
            head.clear();
            let compatible_brands = vec![b"isom".into(), b"iso2".into(), b"avc1".into(), b"mp41".into()];
            Ftyp { major_brand: b"isom".into(), minor_version: 512, compatible_brands }
                .encode(&mut head)
                .map_err(failed)?;
            self.movie(presentation, media_start).encode(&mut head).map_err(failed)?;
            // The length 1 announces a length of 64 bits after the type.
            head.extend([&1_u32.to_be_bytes()[..], b"mdat", &(self.media_bytes + 16).to_be_bytes()].concat());
        }
        Ok((head.into(), self.parts))
    }

    fn movie(&self, presentation: &Presentation, media_start: u64) -> Moov {
        let numbered = (1..).zip(&self.tracks);
        let mut trak: Vec<Trak> = numbered.filter_map(|(track_id, track)| track.trak(track_id, media_start)).collect();
        let video_tracks = usize::from(presentation.is_playable());
        for (position, (trak, audio)) in trak.iter_mut().skip(video_tracks).zip(presentation.audio()).enumerate() {
            // Players would mix audio tracks that are not alternatives of each other.
            (trak.tkhd.alternate_group, trak.tkhd.enabled) = (1, position == 0);
            let is_code = |code: &&String| code.len() == 3 && code.bytes().all(|byte| byte.is_ascii_lowercase());
            if let Some(code) = audio.language.as_ref().filter(is_code) {
                trak.mdia.mdhd.language.clone_from(code);
            }
        }
        let mvhd = Mvhd {
            timescale: MOVIE_TIMESCALE,
            duration: trak.iter().map(|trak| trak.tkhd.duration).max().unwrap_or(0),
            rate: 1.into(),
            volume: 1.into(),
            next_track_id: trak.last().map_or(1, |last| last.tkhd.track_id + 1),
            ..Mvhd::default()
        };
        Moov { mvhd, trak, ..Moov::default() }
    }
}

impl IndexedTrack {
    fn add_sample(&mut self, sample: &Sample) {
        self.sizes.push(sample.size);
        self.keyframes.extend(u32::try_from(self.sizes.len()).ok().filter(|_| sample.is_sync));
        match self.durations.last_mut() {
            Some(last) if last.sample_delta == sample.duration_ticks => last.sample_count += 1,
            _ => self.durations.push(SttsEntry { sample_count: 1, sample_delta: sample.duration_ticks }),
        }
        match self.composition.last_mut() {
            Some(last) if last.sample_offset == sample.composition_offset => last.sample_count += 1,
            _ => self.composition.push(CttsEntry { sample_count: 1, sample_offset: sample.composition_offset }),
        }
    }

    fn trak(&self, track_id: u32, media_start: u64) -> Option<Trak> {
        let mut trak = self.movie.trak.first()?.clone();
        let ticks: u64 =
            self.durations.iter().map(|run| u64::from(run.sample_count) * u64::from(run.sample_delta)).sum();
        let duration = (ticks * u64::from(MOVIE_TIMESCALE)).div_ceil(u64::from(trak.mdia.mdhd.timescale.max(1)));
        (trak.tkhd.track_id, trak.tkhd.duration, trak.mdia.mdhd.duration) = (track_id, duration, ticks);
        // Old players do not know negative composition offsets. So all frames are delayed, and an edit skips the delay.
        let delay = -self.composition.iter().map(|entry| entry.sample_offset).fold(0, i64::min);
        let edit =
            ElstEntry { segment_duration: duration, media_time: Some(delay.unsigned_abs()), media_rate: 1.into() };
        trak.edts = Some(Edts { elst: Some(Elst { entries: vec![edit] }) });
        let delayed = |entry: &CttsEntry| CttsEntry {
            sample_count: entry.sample_count,
            sample_offset: entry.sample_offset + delay,
        };
        let is_reordered = self.composition.iter().any(|entry| entry.sample_offset != 0);
        let chunk = |(first_chunk, &(_, samples_per_chunk))| StscEntry {
            first_chunk,
            samples_per_chunk,
            sample_description_index: 1,
        };
        trak.mdia.minf.stbl = Stbl {
            stsd: trak.mdia.minf.stbl.stsd,
            stts: Stts { entries: self.durations.clone() },
            ctts: is_reordered.then(|| Ctts { entries: self.composition.iter().map(delayed).collect() }),
            stss: (self.keyframes.len() < self.sizes.len()).then(|| Stss { entries: self.keyframes.clone() }),
            stsc: Stsc { entries: (1..).zip(&self.chunks).map(chunk).collect() },
            stsz: Stsz { samples: StszSamples::Different { sizes: self.sizes.clone() } },
            co64: Some(Co64 { entries: self.chunks.iter().map(|(offset, _)| media_start + offset).collect() }),
            ..Stbl::default()
        };
        Some(trak)
    }
}

fn samples_of(head: &[u8], movie: &Moov) -> Result<Vec<Sample>, FragmentError> {
    let (mut rest, mut samples) = (head, Vec::new());
    Styp::decode(&mut rest)?;
    let start = u64::try_from(head.len() - rest.len()).map_err(|_| unexpected("a segment too large"))?;
    append_samples(&mut samples, &Moof::decode(&mut rest)?, movie, start)?;
    Ok(samples)
}

fn failed(error: impl std::fmt::Display) -> PipelineError {
    PipelineError::transient("index the download", error)
}
