//! Unit tests of `operation::backup::routes::restore_routes`.

use proptest::prelude::*;
use triton_api::{BlobHash, rest::backup::BlobSum};
use web_svc::operation::backup::routes::restore_routes::split_batch;

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: prop::test_runner::RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn batch_is_accepted_only_with_its_exact_contents(
        contents in prop::collection::vec(prop::collection::vec(any::<u8>(), 1..40), 1..5),
        place: prop::sample::Index,
    ) {
        let sum = |content: &Vec<u8>| BlobSum {
            key: "v/a".parse().unwrap(), len_bytes: content.len() as u64, blake3: BlobHash::of(content),
        };
        let list = serde_json::to_vec(&contents.iter().map(sum).collect::<Vec<_>>()).unwrap();
        let body = [&list, &b"\n"[..], &contents.concat()].concat();
        let blobs = split_batch(body.clone().into()).unwrap();
        prop_assert_eq!(blobs.iter().map(|(_, content)| content.to_vec()).collect::<Vec<_>>(), contents.clone());

        let mut flipped = body.clone();
        flipped[list.len() + 1 + place.index(contents.concat().len())] ^= 1;
        for wrong in [flipped, body[..place.index(body.len())].to_vec(), [&body[..], b"x"].concat()] {
            prop_assert!(split_batch(wrong.into()).is_none());
        }
    }
}
