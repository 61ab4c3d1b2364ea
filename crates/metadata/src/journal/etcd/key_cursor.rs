//! Chooses the key range of each page of a load. Pure.
//!
//! etcd counts all keys in the range of a request, whatever its limit is. If every page asked for all remaining keys, a
//! load would take quadratic time. So a range only covers the keys that share a prefix with the next key. This prefix
//! gets longer while etcd counts many keys, and shorter when a range ends.

/// A range with more keys than this is too wide.
const RANGE_KEYS_MAX: i64 = 1000;

/// The position of a load among the keys with one prefix.
#[derive(Debug)]
pub(super) struct KeyCursor {
    root: &'static [u8],
    /// All keys before this one were read.
    from: Vec<u8>,
    /// The length of the prefix of `from` that all keys of the next range share.
    shared_bytes: usize,
}

impl KeyCursor {
    pub(super) fn new(root: &'static str) -> Self {
        Self { root: root.as_bytes(), from: root.into(), shared_bytes: root.len() }
    }

    /// Returns true if all keys were read.
    pub(super) fn is_done(&self) -> bool {
        !self.from.starts_with(self.root)
    }

    /// The first key of the next range, and the first key after it.
    pub(super) fn range(&self) -> (Vec<u8>, Vec<u8>) {
        let mut end: Vec<u8> = self.from.iter().copied().take(self.shared_bytes).collect();
        while end.pop_if(|byte| *byte == u8::MAX).is_some() {}
        if let Some(last) = end.last_mut() {
            *last += 1;
        }
        (self.from.clone(), end)
    }

    /// Moves past a page that ended with the key `last` before the end of its range, which had `count` keys.
    pub(super) fn pass_page(&mut self, last: &[u8], count: i64) {
        // The next possible key is this one followed by a zero byte.
        self.from = [last, &[0]].concat();
        if count > RANGE_KEYS_MAX {
            self.shared_bytes += 1;
        }
    }

    /// Moves past the whole range.
    pub(super) fn pass_range(&mut self) {
        self.from = self.range().1;
        self.shared_bytes = self.from.len().saturating_sub(1).max(self.root.len());
    }
}

#[cfg(test)]
mod tests {
    use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};

    use super::*;

    const PAGE: usize = 50;

    /// Reads the keys with the prefix `r/` as from etcd. Returns the numbers of requests and counted keys.
    fn read_all(mut keys: Vec<Vec<u8>>) -> (usize, usize) {
        keys.sort();
        keys.dedup();
        let (mut cursor, mut read, mut requests, mut counted) = (KeyCursor::new("r/"), Vec::new(), 0, 0);
        while !cursor.is_done() {
            let (from, end) = cursor.range();
            let range = &keys[keys.partition_point(|key| *key < from)..keys.partition_point(|key| *key < end)];
            read.extend(range.iter().take(PAGE));
            (requests, counted) = (requests + 1, counted + range.len());
            if range.len() > PAGE {
                cursor.pass_page(&range[PAGE - 1], range.len().try_into().unwrap());
            } else {
                cursor.pass_range();
            }
        }
        assert!(read.into_iter().eq(keys.iter().filter(|key| key.starts_with(b"r/"))));
        (requests, counted)
    }

    #[test]
    fn every_key_is_read_once_whatever_its_bytes_are() {
        for seed in 0..20 {
            let mut random = StdRng::seed_from_u64(seed);
            let mut key = |start: &[u8]| {
                let rest = (0..random.random_range(0..14)).map(|_| [0, b'/', 254, 255, 255][random.random_range(0..5)]);
                start.iter().copied().chain(rest).collect()
            };
            read_all((0..10_000).map(|n| key([&b"r/"[..], b"r/\xff\xff", b"r", b"r0"][n % 4])).collect());
        }
    }

    #[test]
    fn work_of_etcd_per_key_does_not_grow_with_the_installation() {
        for videos in [2_000, 20_000] {
            let mut random = StdRng::seed_from_u64(1);
            let mut keys = Vec::new();
            for _ in 0..videos {
                let id = format!("019b{:028x}", random.random::<u128>() >> 16);
                keys.extend([format!("r/video/{id}"), format!("r/plan/{id}/1")]);
                keys.extend((0..6).map(|track| format!("r/track/{id}/1/{track}")));
            }
            let count = keys.len();
            let (requests, counted) = read_all(keys.into_iter().map(String::into_bytes).collect());
            assert!(requests < 2 * count / PAGE, "{requests} requests for {count} keys");
            // With the range of all remaining keys, these would be 160 and 1,600 per key.
            assert!(counted < 50 * count, "{counted} keys counted for {count} keys");
        }
    }
}
