//! A digest of a set that is updated entry by entry. Pure.
//!
//! It adds the BLAKE3 hashes of all entries as four numbers modulo 2^64 (`AdHash`: Bellare and Micciancio, "A New
//! Paradigm for Collision-free Hashing", 1997). The order does not matter, and entries can be subtracted again. So a
//! change of one blob costs one hash instead of reading the whole partition. The digest distinguishes the copies of an
//! honest cluster. It does not resist an attacker who chooses thousands of contents to make two sets look equal.

use triton_api::{BlobHash, BlobKey};

/// The sum over the entries of a partition.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct SetSum([u64; 4]);

impl SetSum {
    /// The contribution of a blob.
    pub(crate) fn of_blob(key: &BlobKey, hash: BlobHash) -> Self {
        Self::of(key, 0, hash.as_bytes())
    }

    /// The contribution of a tombstone. It depends only on the key, because a node that never had the blob does not
    /// know its hash.
    pub(crate) fn of_tombstone(key: &BlobKey) -> Self {
        Self::of(key, 1, &[])
    }

    fn of(key: &BlobKey, kind: u8, content: &[u8]) -> Self {
        let mut hasher = blake3::Hasher::new();
        hasher.update(&(key.as_str().len() as u64).to_le_bytes());
        hasher.update(key.as_str().as_bytes());
        hasher.update(&[kind]);
        hasher.update(content);
        Self::from_bytes(*hasher.finalize().as_bytes())
    }

    /// Adds another sum.
    #[must_use]
    pub(crate) fn plus(self, other: Self) -> Self {
        Self(std::array::from_fn(|at| self.0[at].wrapping_add(other.0[at])))
    }

    /// Subtracts another sum.
    #[must_use]
    pub(crate) fn minus(self, other: Self) -> Self {
        Self(std::array::from_fn(|at| self.0[at].wrapping_sub(other.0[at])))
    }

    /// Converts the sum to the digest that is sent to other nodes and saved in the ledger file.
    pub(crate) fn digest(self) -> BlobHash {
        let mut bytes = [0; 32];
        for (chunk, number) in bytes.as_chunks_mut::<8>().0.iter_mut().zip(self.0) {
            *chunk = number.to_le_bytes();
        }
        BlobHash::from(bytes)
    }

    /// The sum behind a digest.
    pub(crate) fn from_digest(digest: BlobHash) -> Self {
        Self::from_bytes(*digest.as_bytes())
    }

    fn from_bytes(bytes: [u8; 32]) -> Self {
        let (numbers, _) = bytes.as_chunks::<8>();
        Self(std::array::from_fn(|at| numbers.get(at).map_or(0, |number| u64::from_le_bytes(*number))))
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn entry(number: u16) -> SetSum {
        let key = format!("k/{}", number / 2).parse().unwrap();
        if number.is_multiple_of(2) { SetSum::of_tombstone(&key) } else { SetSum::of_blob(&key, BlobHash::of(b"x")) }
    }

    proptest! {
        #[test]
        fn sums_are_equal_only_for_equal_sets(
            mut one in prop::collection::btree_set(0_u16..300, 0..40), other in prop::collection::btree_set(0_u16..300, 0..40)
        ) {
            let sum = |set: &std::collections::BTreeSet<u16>| set.iter().fold(SetSum::default(), |sum, n| sum.plus(entry(*n)));
            prop_assert_eq!(sum(&one) == sum(&other), one == other);
            // Turn one set into the other by single changes.
            let mut present = sum(&one);
            for gone in one.difference(&other) {
                present = present.minus(entry(*gone));
            }
            for new in other.difference(&one) {
                present = present.plus(entry(*new));
            }
            prop_assert_eq!(present, sum(&other));
            prop_assert_eq!(SetSum::from_digest(present.digest()), present);
            one.clear();
            prop_assert_eq!(sum(&one), SetSum::default());
        }
    }
}
