//! The record with the older watch positions of one person.

use std::{cmp::Reverse, collections::HashSet};

use base64::{Engine as _, engine::general_purpose::STANDARD};
use jiff::Timestamp;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de::Error as _};
use triton_api::{UnknownFields, VideoId};

use crate::PositionRecord;

/// The size of a stored position: the video (16 bytes), the position (4) and the time since 1970 (6). Both numbers are
/// milliseconds, with the lowest byte first.
const ENTRY_BYTES: usize = 26;
/// The latest time that fits into an entry, in the year 6429.
const WATCHED_MS_MAX: i64 = (1 << 47) - 1;

type Positions = Vec<(VideoId, PositionRecord)>;

/// The watch positions of a person. Positions that have a record of their own are not in it yet.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HistoryRecord {
    /// The version of this shape.
    pub v: u32,
    /// One position for each video, last watched first. Stored as Base64.
    #[serde(serialize_with = "write_positions", deserialize_with = "read_positions")]
    pub positions: Positions,
    /// Fields of newer versions.
    #[serde(flatten)]
    pub rest: UnknownFields,
}

impl Default for HistoryRecord {
    fn default() -> Self {
        Self { v: 1, positions: Vec::new(), rest: UnknownFields::new() }
    }
}

impl HistoryRecord {
    /// Adds positions. Of two positions in the same video, the one that was saved later stays.
    pub fn merge(&mut self, mut positions: Positions) {
        positions.append(&mut self.positions);
        positions.sort_by_key(|(id, position)| (Reverse(position.watched_at), *id));
        let mut seen = HashSet::new();
        positions.retain(|(id, _)| seen.insert(*id));
        self.positions = positions;
    }
}

fn write_positions<S: Serializer>(positions: &[(VideoId, PositionRecord)], serializer: S) -> Result<S::Ok, S::Error> {
    let mut bytes = Vec::with_capacity(positions.len() * ENTRY_BYTES);
    for (id, position) in positions {
        bytes.extend(id.as_bytes());
        bytes.extend(u32::try_from(position.position_ms).unwrap_or(u32::MAX).to_le_bytes());
        bytes.extend(&position.watched_at.as_millisecond().clamp(0, WATCHED_MS_MAX).to_le_bytes()[..6]);
    }
    serializer.serialize_str(&STANDARD.encode(bytes))
}

fn read_positions<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Positions, D::Error> {
    let bytes = STANDARD.decode(String::deserialize(deserializer)?).map_err(D::Error::custom)?;
    let positions: Option<Positions> = bytes.chunks(ENTRY_BYTES).map(read_entry).collect();
    positions.ok_or_else(|| D::Error::custom("a watch position is damaged"))
}

fn read_entry(entry: &[u8]) -> Option<(VideoId, PositionRecord)> {
    let (id, numbers) = entry.split_first_chunk()?;
    let (position, time) = numbers.split_first_chunk()?;
    let mut watched_ms = [0; 8];
    watched_ms[..6].copy_from_slice(time.first_chunk::<6>()?);
    let watched_at = Timestamp::from_millisecond(i64::from_le_bytes(watched_ms)).ok()?;
    let position = PositionRecord { v: 1, position_ms: u32::from_le_bytes(*position).into(), watched_at };
    Some((VideoId::from_bytes(*id), position))
}

#[cfg(test)]
mod tests {
    use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
    use serde_json::json;

    use super::*;

    fn entry(id: u8, position_ms: u64, watched_ms: i64) -> (VideoId, PositionRecord) {
        let watched_at = Timestamp::from_millisecond(watched_ms).unwrap();
        (VideoId::from_bytes([id; 16]), PositionRecord { v: 1, position_ms, watched_at })
    }

    #[test]
    fn later_position_wins() {
        let mut history = HistoryRecord::default();
        history.merge(vec![entry(1, 10, 100), entry(2, 20, 300)]);
        history.merge(vec![entry(1, 11, 400), entry(2, 21, 200), entry(3, 30, 50)]);
        assert_eq!(history.positions, [entry(1, 11, 400), entry(2, 20, 300), entry(3, 30, 50)]);
    }

    #[test]
    fn stored_form_stays_readable() {
        let stored = json!({"v": 1, "positions": "BwcHBwcHBwcHBwcHBwcHB2hCAAANMAKwogE=", "newer": true});
        let history: HistoryRecord = serde_json::from_value(stored.clone()).unwrap();
        assert_eq!(history.positions, [entry(7, 17_000, 1_798_249_263_117)]);
        assert_eq!(json!(history), stored);
    }

    #[test]
    fn any_positions_come_back_and_partial_entries_are_refused() {
        let mut random = StdRng::seed_from_u64(1);
        for count in 0..100 {
            let mut any =
                || entry(random.random(), random.random::<u32>().into(), random.random_range(0..=WATCHED_MS_MAX));
            let history = HistoryRecord { positions: (0..count).map(|_| any()).collect(), ..HistoryRecord::default() };
            assert_eq!(serde_json::from_value::<HistoryRecord>(json!(history)).unwrap(), history);
            let cut = json!({"v": 1, "positions": STANDARD.encode(vec![1; count])});
            assert_eq!(serde_json::from_value::<HistoryRecord>(cut).is_ok(), count % ENTRY_BYTES == 0);
        }
    }
}
