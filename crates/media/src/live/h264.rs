//! Reads the few headers of H.264 that a broadcast needs, and writes frames that repeat a picture. Pure.
//!
//! The numbers of sections are those of ITU-T H.264.

use bytes::{BufMut as _, Bytes};

use super::{
    bits::{BitReader, BitWriter},
    flv::{Tag, VIDEO_HEAD_BYTES},
};

pub(super) const SLICE: u8 = 1;
pub(super) const IDR_SLICE: u8 = 5;
pub(super) const SPS: u8 = 7;
pub(super) const PPS: u8 = 8;
/// The last possible id, so that our parameter set replaces none of the sender's.
const OWN_PPS_ID: u32 = 255;
/// The fields that are read lie within this many bytes of a unit.
const SPS_BYTES_MAX: usize = 1024;
const SLICE_HEADER_BYTES_MAX: usize = 32;
/// The longest side, in macroblocks.
const SIDE_BLOCKS_MAX: u32 = 1024;

pub(super) fn kind(unit: &[u8]) -> u8 {
    unit.first().map_or(0, |first| first & 0x1f)
}

/// The content of a sequence header (ISO/IEC 14496-15, 5.3.3.1).
#[derive(Debug, Clone)]
pub(super) struct Config {
    /// The size of the length before each unit of a frame.
    pub(super) length_bytes: usize,
    pub(super) sets: Vec<Bytes>,
}

impl Config {
    pub(super) fn read(body: &Bytes) -> Option<Self> {
        let [1, _, _, _, length, ref lists @ ..] = *body.get(VIDEO_HEAD_BYTES..)? else { return None };
        let mut rest = lists;
        let mut sets = Vec::new();
        for count_mask in [0x1f, 0xff] {
            let count = rest.split_off_first()? & count_mask;
            for _ in 0..count {
                sets.push(body.slice_ref(next_unit(&mut rest, 2)?));
            }
        }
        Some(Self { length_bytes: usize::from(length & 3) + 1, sets })
    }

    /// The body of a tag. `None` unless it has both kinds of parameter sets.
    pub(super) fn body(&self) -> Option<Bytes> {
        let of_kind = |wanted| self.sets.iter().filter(move |set| kind(set) == wanted);
        let mut body = vec![0x17, 0, 0, 0, 0, 1];
        body.extend_from_slice(of_kind(SPS).next()?.get(1..4)?);
        body.put_uint(0xfb + self.length_bytes as u64, 1);
        for (wanted, reserved_bits) in [(SPS, 0xe0), (PPS, 0)] {
            let count = u8::try_from(of_kind(wanted).count()).ok().filter(|count| (1..32).contains(count))?;
            body.push(reserved_bits | count);
            put_units(&mut body, of_kind(wanted), 2);
        }
        Some(body.into())
    }

    /// The width and the height of the pictures.
    pub(super) fn size(&self) -> Option<[u32; 2]> {
        self.sps().map(|sps| sps.size)
    }

    fn sps(&self) -> Option<Sps> {
        Sps::read(self.sets.iter().find(|set| kind(set) == SPS)?)
    }
}

/// The units in the body of a frame. `None` if their lengths do not add up.
pub(super) fn units(body: &Bytes, length_bytes: usize) -> Option<Vec<Bytes>> {
    let mut rest = body.get(VIDEO_HEAD_BYTES..)?;
    let mut units = Vec::new();
    while !rest.is_empty() {
        let unit = next_unit(&mut rest, length_bytes)?;
        if !unit.is_empty() {
            units.push(body.slice_ref(unit));
        }
    }
    Some(units)
}

pub(super) fn put_units(out: &mut Vec<u8>, units: impl IntoIterator<Item = impl AsRef<[u8]>>, length_bytes: usize) {
    for unit in units {
        out.put_uint(unit.as_ref().len() as u64, length_bytes);
        out.extend_from_slice(unit.as_ref());
    }
}

fn next_unit<'a>(rest: &mut &'a [u8], length_bytes: usize) -> Option<&'a [u8]> {
    let length = rest.split_off(..length_bytes)?.iter().fold(0, |length, byte| length << 8 | usize::from(*byte));
    rest.split_off(..length)
}

/// Follows the frames that a decoder gets, and makes further ones that show the latest picture again.
///
/// Such a frame skips all its blocks, and no other frame refers to it. So the sender's next frame decodes as without it.
#[derive(Debug)]
pub(super) struct Repeater {
    length_bytes: usize,
    sps: Sps,
    /// The number of the last reference frame in decoding order.
    frame_number: u32,
    /// The presentation time and the number of the reference frame that is shown last.
    picture: Option<(u32, u32)>,
    /// The presentation time and the order count of the frame that is shown last.
    order: (u32, u32),
}

impl Repeater {
    pub(super) fn new(config: &Tag) -> Option<Self> {
        let config = Config::read(&config.body)?;
        let sps = config.sps()?;
        Some(Self { length_bytes: config.length_bytes, sps, frame_number: 0, picture: None, order: (0, 0) })
    }

    pub(super) fn follow(&mut self, frame: &Tag) {
        let units = units(&frame.body, self.length_bytes).unwrap_or_default();
        let Some(slice) = units.iter().find(|unit| matches!(kind(unit), SLICE | IDR_SLICE)) else { return };
        let Some((frame_number, order_count)) = self.sps.read_slice_header(slice) else { return };
        let shown_ms = frame.shown_ms();
        let is_first = kind(slice) == IDR_SLICE;
        if is_first || shown_ms >= self.order.0 {
            self.order = (shown_ms, order_count);
        }
        let is_reference = slice[0] & 0x60 != 0;
        if is_reference {
            self.frame_number = frame_number;
            if is_first || self.picture.is_none_or(|(latest_ms, _)| shown_ms >= latest_ms) {
                self.picture = Some((shown_ms, frame_number));
            }
        }
    }

    /// The body of a tag. `None` before the first picture.
    pub(super) fn repetition(&self) -> Option<Bytes> {
        let mut body = vec![0x27, 1, 0, 0, 0];
        put_units(&mut body, [self.own_pps(), self.skipped_slice(self.picture?.1)], self.length_bytes);
        Some(body.into())
    }

    /// Section 7.3.2.2. It selects CAVLC, in which one number skips all blocks.
    fn own_pps(&self) -> Vec<u8> {
        let mut bits = BitWriter::default();
        bits.golomb(OWN_PPS_ID).golomb(self.sps.id).number(2, 0);
        // One slice group, one reference, and no weights.
        bits.golomb(0).golomb(0).golomb(0).number(3, 0);
        // The default quantizers, and slices control the deblocking filter.
        bits.golomb(0).golomb(0).golomb(0).number(3, 0b100);
        finish_unit(0x60 | PPS, bits)
    }

    /// Section 7.3.3: a P slice that covers the whole frame.
    fn skipped_slice(&self, picture_number: u32) -> Vec<u8> {
        let mut bits = BitWriter::default();
        bits.golomb(0).golomb(5).golomb(OWN_PPS_ID).number(self.sps.frame_number_bits, self.frame_number + 1);
        if self.sps.may_have_fields {
            bits.number(1, 0);
        }
        match self.sps.order {
            Order::Counted { bits: count_bits } => bits.number(count_bits, self.order.1),
            Order::WithDelta => bits.golomb(0),
            Order::Implied => &mut bits,
        };
        // The list of references begins with the picture, which B-frames may have followed.
        let distance = self.frame_number.wrapping_sub(picture_number) % (1 << self.sps.frame_number_bits);
        bits.number(2, 0b01).golomb(0).golomb(distance).golomb(3);
        // The same quantizer, and no deblocking.
        bits.golomb(0).golomb(1).golomb(self.sps.blocks);
        finish_unit(SLICE, bits)
    }
}

/// A sequence parameter set (section 7.3.2.1.1).
#[derive(Debug)]
struct Sps {
    id: u32,
    frame_number_bits: u32,
    order: Order,
    may_have_fields: bool,
    /// The number of macroblocks in a frame.
    blocks: u32,
    size: [u32; 2],
}

/// The way in which slices state the order of their pictures.
#[derive(Debug, Clone, Copy)]
enum Order {
    Counted { bits: u32 },
    WithDelta,
    Implied,
}

impl Sps {
    fn read(unit: &[u8]) -> Option<Self> {
        let payload = payload(unit, SPS_BYTES_MAX);
        let mut bits = BitReader::new(&payload);
        let profile = bits.number(24)? >> 16;
        let id = bits.golomb()?;
        let chroma_format = if matches!(profile, 66 | 77 | 88) { 1 } else { read_chroma_format(&mut bits)? };
        let frame_number_bits = bits.golomb().filter(|more| *more <= 12)? + 4;
        let order = read_order(&mut bits)?;
        // The number of references, and gaps in the numbers of frames.
        bits.golomb()?;
        bits.flag()?;
        let columns = bits.golomb().filter(|more| *more < SIDE_BLOCKS_MAX)? + 1;
        let rows = bits.golomb().filter(|more| *more < SIDE_BLOCKS_MAX)? + 1;
        let may_have_fields = !bits.flag()?;
        let fields = 1 + u32::from(may_have_fields);
        bits.number(fields)?;
        let mut size = [16 * columns, 16 * rows * fields];
        if bits.flag()? {
            let steps = [1 + u32::from(matches!(chroma_format, 1 | 2)), (1 + u32::from(chroma_format == 1)) * fields];
            for (side, step) in size.iter_mut().zip(steps) {
                let cropped = bits.golomb()?.checked_add(bits.golomb()?)?;
                *side = side.checked_sub(cropped.checked_mul(step)?)?;
            }
        }
        Some(Self { id, frame_number_bits, order, may_have_fields, blocks: columns * rows * fields, size })
    }

    /// Returns the number of the frame and its order count.
    fn read_slice_header(&self, unit: &[u8]) -> Option<(u32, u32)> {
        let payload = payload(unit, SLICE_HEADER_BYTES_MAX);
        let mut bits = BitReader::new(&payload);
        // The first block, the type, and the id of the PPS.
        for _ in 0..3 {
            bits.golomb()?;
        }
        let frame_number = bits.number(self.frame_number_bits)?;
        if self.may_have_fields && bits.flag()? {
            bits.flag()?;
        }
        if kind(unit) == IDR_SLICE {
            bits.golomb()?;
        }
        let count_bits = if let Order::Counted { bits } = self.order { bits } else { 0 };
        Some((frame_number, bits.number(count_bits)?))
    }
}

/// Reads the part of an SPS that only the high profiles have. `None` for separate colour planes.
fn read_chroma_format(bits: &mut BitReader<'_>) -> Option<u32> {
    let chroma_format = bits.golomb()?;
    if chroma_format == 3 && bits.flag()? {
        return None;
    }
    // Two bit depths, and lossless coding.
    bits.golomb()?;
    bits.golomb()?;
    bits.flag()?;
    if bits.flag()? {
        for list in 0..if chroma_format == 3 { 12 } else { 8 } {
            if bits.flag()? {
                skip_scaling_list(bits, if list < 6 { 16 } else { 64 })?;
            }
        }
    }
    Some(chroma_format)
}

fn skip_scaling_list(bits: &mut BitReader<'_>, length: u32) -> Option<()> {
    let mut scale = 8_u32;
    for _ in 0..length {
        let code = bits.golomb()?;
        scale = if code % 2 == 1 { scale.wrapping_add(code.div_ceil(2)) } else { scale.wrapping_sub(code / 2) } % 256;
        if scale == 0 {
            break;
        }
    }
    Some(())
}

fn read_order(bits: &mut BitReader<'_>) -> Option<Order> {
    match bits.golomb()? {
        0 => Some(Order::Counted { bits: bits.golomb().filter(|more| *more <= 12)? + 4 }),
        1 => {
            let is_implied = bits.flag()?;
            // Two offsets, and a list of further ones.
            bits.golomb()?;
            bits.golomb()?;
            for _ in 0..bits.golomb()? {
                bits.golomb()?;
            }
            Some(if is_implied { Order::Implied } else { Order::WithDelta })
        }
        _ => Some(Order::Implied),
    }
}

/// The beginning of a unit's content, without the bytes that prevent start codes (section 7.4.1).
fn payload(unit: &[u8], bytes_max: usize) -> Vec<u8> {
    let is_escape = |at: usize| unit[..=at].ends_with(&[0, 0, 3]);
    (1..unit.len().min(bytes_max)).filter(|at| !is_escape(*at)).map(|at| unit[at]).collect()
}

fn finish_unit(header: u8, mut bits: BitWriter) -> Vec<u8> {
    let mut unit = vec![header];
    for &byte in bits.number(1, 1).bytes() {
        if byte <= 3 && unit.ends_with(&[0, 0]) {
            unit.push(3);
        }
        unit.push(byte);
    }
    unit
}
