//! Writes a silent block in the format of a sender's audio. Pure.
//!
//! The syntax of AAC is that of ISO/IEC 14496-3, sections 1.6.2.1 and 4.4.

use bytes::Bytes;

use crate::live::bits::{BitReader, BitWriter};

/// The elements of a block of AAC: one channel, a pair, the bass channel, and the end.
const SINGLE: u32 = 0;
const PAIR: u32 = 1;
const BASS: u32 = 3;
const END: u32 = 7;
/// The length of a channel without any bands. All its bits are 0.
const CHANNEL_BITS: u32 = 22;
/// A frame of MP3 has at most 1,441 bytes. A gap gets many copies of the block, so a sender must not choose its size.
const MP3_BLOCK_BYTES_MAX: usize = 2048;

/// The body of a tag for the body of this sequence header. `None` for the kinds of AAC that have another syntax.
pub(super) fn of_aac(config: &[u8]) -> Option<Bytes> {
    let mut bits = BitWriter::default();
    bits.number(8, u32::from(*config.first()?)).number(8, 1);
    for (element, id) in elements(&mut BitReader::new(config.get(2..)?))? {
        bits.number(3, element).number(4, id).number(CHANNEL_BITS, 0);
        if element == PAIR {
            bits.number(1 + CHANNEL_BITS, 0);
        }
    }
    Some(Bytes::copy_from_slice(bits.number(3, END).bytes()))
}

/// The body of a tag like this one. A frame of MP3 is silent if it has only zeros after its header.
pub(super) fn of_mp3(block: &[u8]) -> Option<Bytes> {
    let [format, 0xff, version @ 0xe0..=0xff, rate, mode, ..] = *block else { return None };
    if block.len() > MP3_BLOCK_BYTES_MAX {
        return None;
    }
    // The lowest bit says that no checksum follows.
    let mut body = vec![format, 0xff, version | 1, rate, mode];
    body.resize(block.len(), 0);
    Some(body.into())
}

/// The kinds and the ids of the elements that each block has.
fn elements(config: &mut BitReader<'_>) -> Option<Vec<(u32, u32)>> {
    let mut object_type = config.number(5)?;
    skip_sample_rate(config)?;
    let channels = config.number(4)?;
    // HE-AAC names a second rate, and the type that it extends.
    if matches!(object_type, 5 | 29) {
        skip_sample_rate(config)?;
        object_type = config.number(5)?;
    }
    if !(1..=4).contains(&object_type) {
        return None;
    }
    Some(match channels {
        0 => listed_elements(config)?,
        1 => vec![(SINGLE, 0)],
        2 => vec![(PAIR, 0)],
        3 => vec![(SINGLE, 0), (PAIR, 0)],
        4 => vec![(SINGLE, 0), (PAIR, 0), (SINGLE, 1)],
        5 => vec![(SINGLE, 0), (PAIR, 0), (PAIR, 1)],
        6 => vec![(SINGLE, 0), (PAIR, 0), (PAIR, 1), (BASS, 0)],
        7 | 12 => vec![(SINGLE, 0), (PAIR, 0), (PAIR, 1), (PAIR, 2), (BASS, 0)],
        _ => return None,
    })
}

fn skip_sample_rate(config: &mut BitReader<'_>) -> Option<()> {
    if config.number(4)? == 15 {
        config.number(24)?;
    }
    Some(())
}

/// Reads a program configuration, with which encoders describe the less common layouts.
fn listed_elements(config: &mut BitReader<'_>) -> Option<Vec<(u32, u32)>> {
    // The length of blocks, and the delay of a core coder.
    config.flag()?;
    if config.flag()? {
        config.number(14)?;
    }
    // An extension, and the program's id, type and rate.
    config.number(11)?;
    let front_side_and_back = config.number(4)? + config.number(4)? + config.number(4)?;
    let basses = config.number(2)?;
    // Data, coupling, and three optional mixdowns.
    config.number(7)?;
    for mixdown_bits in [4, 4, 3] {
        if config.flag()? {
            config.number(mixdown_bits)?;
        }
    }
    let element = |at| {
        let kind = if at < front_side_and_back { config.number(1)? } else { BASS };
        Some((kind, config.number(4)?))
    };
    (0..front_side_and_back + basses).map(element).collect()
}
