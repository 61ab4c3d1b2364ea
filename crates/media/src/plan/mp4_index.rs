//! Reads the video track, the sizes of its frames, and the end of all tracks, from the index of an uploaded MP4. Pure.
//!
//! Only the tables that locate the frames are decoded. Each of them takes at most a few times its own size in memory.
//! Decoding the whole index would let the uploader choose the memory use: twenty bytes of `sgpd` can claim four billion
//! entries.

use mp4_atom::{
    Atom, Avc1, Avcc, Co64, Colr, Ctts, Decode as _, Elst, FourCC, Hdlr, Header, Matrix, Mdhd, Mvhd, Pasp, Stco, Stsc,
    Stss, Stsz, StszSamples, Stts, Tkhd, Visual,
};

use super::passthrough::Rejection;
use crate::content::frame_sizes::FrameSize;

const DAMAGED: Rejection = "its index cannot be read";
/// The fields of a visual sample entry before its boxes (ISO/IEC 14496-12, section 12.1.3).
const VISUAL_BYTES: usize = 78;
/// The maximum number of boxes read on one level. Real files have a few dozen.
const BOXES_MAX: usize = 4096;

/// The only video track of a movie.
#[derive(Debug)]
pub(crate) struct VideoTrack {
    /// The rotation by the movie, and the one by the track.
    pub(crate) matrices: [Matrix; 2],
    pub(crate) timescale: u32,
    /// The ticks per second of the durations in `edits`.
    pub(crate) movie_timescale: u32,
    pub(crate) edits: Option<Elst>,
    pub(crate) entry: Avc1,
    pub(crate) durations: Stts,
    pub(crate) composition_offsets: Option<Ctts>,
    pub(crate) keyframes: Option<Stss>,
    pub(crate) samples_per_chunk: Stsc,
    pub(crate) sizes: Stsz,
    pub(crate) chunks: Vec<u64>,
}

impl VideoTrack {
    /// Reads the H.264 track of a `moov` box, which is given with its header.
    pub(crate) fn of(index: &[u8]) -> Result<Self, Rejection> {
        let movie = child(index, *b"moov").ok_or(DAMAGED)?;
        let track = only_video_track(movie)?;
        let media = child(track, *b"mdia").ok_or(DAMAGED)?;
        let table = descendant(media, &[*b"minf", *b"stbl"]).ok_or(DAMAGED)?;
        Ok(Self {
            matrices: [require_box::<Mvhd>(movie)?.matrix, require_box::<Tkhd>(track)?.matrix],
            timescale: require_box::<Mdhd>(media)?.timescale,
            movie_timescale: require_box::<Mvhd>(movie)?.timescale,
            edits: child(track, *b"edts").map(find_box).transpose()?.flatten(),
            entry: sample_entry(child(table, *b"stsd").ok_or(DAMAGED)?)?,
            durations: require_box(table)?,
            composition_offsets: find_box(table)?,
            keyframes: find_box(table)?,
            samples_per_chunk: require_box(table)?,
            sizes: require_box(table)?,
            chunks: chunks(table)?,
        })
    }
}

/// Lists the frames of the video track in any codec. `index` is a `moov` box with its header.
pub(crate) fn frame_sizes(index: &[u8]) -> Result<impl Iterator<Item = FrameSize> + use<>, Rejection> {
    let track = only_video_track(child(index, *b"moov").ok_or(DAMAGED)?)?;
    let media = child(track, *b"mdia").ok_or(DAMAGED)?;
    let table = descendant(media, &[*b"minf", *b"stbl"]).ok_or(DAMAGED)?;
    let timescale = u64::from(require_box::<Mdhd>(media)?.timescale.max(1));
    let StszSamples::Different { sizes } = require_box::<Stsz>(table)?.samples else {
        return Err("all its frames have the same size");
    };
    let mut keyframes = find_box::<Stss>(table)?.ok_or("it has only keyframes")?.entries.into_iter().peekable();
    let durations = require_box::<Stts>(table)?.entries.into_iter();
    let durations =
        durations.flat_map(|run| std::iter::repeat_n(run.sample_delta, usize::try_from(run.sample_count).unwrap_or(0)));
    let mut ticks = 0;
    Ok(sizes.into_iter().zip(durations).zip(1..).map(move |((bytes_len, duration), number)| {
        let second = ticks / timescale;
        ticks += u64::from(duration);
        FrameSize { second, bytes_len, is_keyframe: keyframes.next_if_eq(&number).is_some() }
    }))
}

fn only_video_track(movie: &[u8]) -> Result<&[u8], Rejection> {
    let mut video_tracks =
        children(movie).filter(|(kind, _)| *kind == FourCC::new(b"trak")).map(|(_, track)| track).filter(|track| {
            let handler = descendant(track, &[*b"mdia"]).and_then(|media| find_box::<Hdlr>(media).ok().flatten());
            handler.is_some_and(|handler| handler.handler == FourCC::new(b"vide"))
        });
    let (Some(track), None) = (video_tracks.next(), video_tracks.next()) else {
        return Err("it does not have exactly one video track");
    };
    Ok(track)
}

/// Returns the offset at which the last sample of all tracks ends. `index` is a `moov` box with its header.
pub(crate) fn samples_end(index: &[u8]) -> Result<u64, Rejection> {
    let movie = child(index, *b"moov").ok_or(DAMAGED)?;
    let mut latest = 0;
    for (_, track) in children(movie).filter(|(kind, _)| *kind == FourCC::new(b"trak")) {
        let table = descendant(track, &[*b"mdia", *b"minf", *b"stbl"]).ok_or(DAMAGED)?;
        // QuickTime states wrong sizes for uncompressed audio, whose samples all have the same size.
        let StszSamples::Different { sizes } = require_box::<Stsz>(table)?.samples else {
            return Err("the sizes of its samples are unknown");
        };
        let last_run = require_box::<Stsc>(table)?.entries.pop();
        let in_last_chunk = last_run.map_or(0, |run| usize::try_from(run.samples_per_chunk).unwrap_or(usize::MAX));
        let last_bytes: u64 = sizes.iter().rev().take(in_last_chunk).map(|size| u64::from(*size)).sum();
        let last_chunk = chunks(table)?.into_iter().max().unwrap_or(0);
        latest = latest.max(last_chunk.saturating_add(last_bytes));
    }
    Ok(latest)
}

/// The offsets of a track's chunks.
fn chunks(table: &[u8]) -> Result<Vec<u64>, Rejection> {
    match (find_box::<Stco>(table)?, find_box::<Co64>(table)?) {
        (Some(stco), None) => Ok(stco.entries.into_iter().map(u64::from).collect()),
        (None, Some(co64)) => Ok(co64.entries),
        _ => Err(DAMAGED),
    }
}

/// The only sample entry of an `stsd` box.
fn sample_entry(descriptions: &[u8]) -> Result<Avc1, Rejection> {
    const OTHER: Rejection = "it is not H.264 with one set of parameters";
    // Version, flags and the number of entries come first.
    let mut entries = children(descriptions.get(8..).ok_or(DAMAGED)?);
    let (Some((kind, entry)), None) = (entries.next(), entries.next()) else { return Err(OTHER) };
    if kind != Avc1::KIND {
        return Err(OTHER);
    }
    let (mut fields, boxes) = entry.split_at_checked(VISUAL_BYTES).ok_or(DAMAGED)?;
    Ok(Avc1 {
        visual: Visual::decode(&mut fields).map_err(|_| DAMAGED)?,
        avcc: require_box::<Avcc>(boxes)?,
        colr: find_box::<Colr>(boxes)?,
        pasp: find_box::<Pasp>(boxes)?,
        btrt: None,
        taic: None,
        fiel: None,
        spatial: None,
    })
}

/// The boxes in a body, with their kinds. Stops at the first incomplete box.
fn children(mut body: &[u8]) -> impl Iterator<Item = (FourCC, &[u8])> {
    std::iter::from_fn(move || {
        let header = Header::decode(&mut body).ok()?;
        let (content, rest) = body.split_at_checked(header.size.unwrap_or(body.len()))?;
        body = rest;
        Some((header.kind, content))
    })
    .take(BOXES_MAX)
}

fn child(body: &[u8], kind: [u8; 4]) -> Option<&[u8]> {
    children(body).find(|(found, _)| *found == FourCC::new(&kind)).map(|(_, content)| content)
}

fn descendant<'a>(body: &'a [u8], path: &[[u8; 4]]) -> Option<&'a [u8]> {
    path.iter().try_fold(body, |body, kind| child(body, *kind))
}

/// Decodes the first box of type `A` in a body, if there is one.
fn find_box<A: Atom>(body: &[u8]) -> Result<Option<A>, Rejection> {
    let found = children(body).find(|(kind, _)| *kind == A::KIND);
    found.map(|(_, mut content)| A::decode_body(&mut content).map_err(|_| DAMAGED)).transpose()
}

fn require_box<A: Atom>(body: &[u8]) -> Result<A, Rejection> {
    find_box(body)?.ok_or(DAMAGED)
}
