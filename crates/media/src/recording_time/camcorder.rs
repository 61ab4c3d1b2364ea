//! Reads the time that AVCHD camcorders write before the first frame. ffprobe does not show it.

use jiff::{
    Timestamp,
    civil::DateTime,
    tz::{Offset, TimeZone},
};

const PACKET_BYTES: usize = 188;
const SYNC: u8 = 0x47;
/// The end of the block's UUID, and its name. The number of entries follows, and each has a tag and four bytes.
const MARK: &[u8] = b"\x20\x0c\x9a\x66MDPM";
const ZONE_AND_MONTH: u8 = 0x18;
const DAY_AND_TIME: u8 = 0x19;
const UNKNOWN_ZONE: u8 = u8::MAX;

/// `head` is the beginning of a transport stream. `local` applies if the camcorder does not know its zone.
pub(super) fn time_in_stream(head: &[u8], local: &TimeZone) -> Option<Timestamp> {
    let stream = payloads(head);
    let at = stream.windows(MARK.len()).position(|window| window == MARK)?;
    // H.264 inserts a 3 after two zeros.
    let escaped = stream.get(at + MARK.len() - 2..)?.windows(3);
    let block: Vec<u8> = escaped.filter(|bytes| *bytes != [0, 0, 3]).filter_map(<[u8]>::last).copied().collect();
    let (count, entries) = block.split_first()?;
    let entry = |tag| entries.as_chunks::<5>().0.iter().take(usize::from(*count)).find(|entry| entry[0] == tag);
    let (&[_, zone, century, year, month], &[_, day, hour, minute, second]) =
        (entry(ZONE_AND_MONTH)?, entry(DAY_AND_TIME)?);
    // Each half of a byte is a decimal digit.
    let digits = format!("{:x}", u64::from_be_bytes([0, century, year, month, day, hour, minute, second]));
    let zone = if zone == UNKNOWN_ZONE { local.clone() } else { TimeZone::fixed(offset(zone)?) };
    zone.to_timestamp(DateTime::strptime("%Y%m%d%H%M%S", digits).ok()?).ok()
}

/// The bits are: unused, summer time, west, and five for the half hours.
fn offset(zone: u8) -> Option<Offset> {
    let half_hours = i32::from(zone & 0x1f) * if zone & 0x20 == 0 { 1 } else { -1 } + i32::from(zone & 0x40 != 0) * 2;
    Offset::from_seconds(half_hours * 1800).ok()
}

/// The content of all packets. Camcorders put four more bytes before each packet.
fn payloads(head: &[u8]) -> Vec<u8> {
    let prefix = if head.iter().step_by(PACKET_BYTES).take(4).all(|byte| *byte == SYNC) { 0 } else { 4 };
    let payloads = head.chunks_exact(prefix + PACKET_BYTES).filter_map(|packet| match packet.get(prefix..)? {
        [SYNC, _, _, flags, skipped, rest @ ..] if flags & 0x20 != 0 => rest.get(usize::from(*skipped)..),
        [SYNC, _, _, _, rest @ ..] => Some(rest),
        _ => None,
    });
    payloads.flatten().copied().collect()
}
