//! The backend for S3 with servers that fail, lie or lack something.

use futures_util::TryStreamExt as _;
use http::Method;
use triton_ring::{
    Ring, RingError,
    bucket::{Bucket, Folder},
};
use triton_testkit::content;

use crate::{
    blob_contract::{key, open, read},
    ring_fixture::MIB,
    s3_mock::{ACCESS_KEY, CLASS_HEADER, Quirk, S3Mock},
};

async fn ring() -> (S3Mock, Bucket, Ring) {
    let mock = S3Mock::start(Quirk::None).await;
    let bucket = open(mock.settings(), "p").await;
    (mock, bucket.clone(), Ring::in_bucket(bucket))
}

#[tokio::test]
async fn start_names_the_request_that_fails_and_no_key() {
    for (quirk, words) in [
        (Quirk::Denies(Method::PUT), "cannot put an object in s3://bucket/p: Not for [key]. The keys need the rights"),
        (Quirk::Denies(Method::GET), "cannot list objects"),
        (Quirk::Denies(Method::DELETE), "cannot delete an object"),
        (Quirk::IgnoresRanges, "cannot get a range"),
        (Quirk::DropsMetadata, "does not keep the metadata"),
        (Quirk::RepeatsPages, "repeats the pages"),
        (Quirk::KnowsNothing, "Create the bucket"),
        (Quirk::IsPublic, "Remove the bucket's public policy"),
    ] {
        let mock = S3Mock::start(quirk).await;
        let error = Bucket::open(mock.settings(), &"s3://bucket/p".parse().unwrap()).await.unwrap_err();
        assert!(error.to_string().contains(words) && !format!("{error:?}").contains(ACCESS_KEY), "{error}");
    }
}

#[tokio::test]
async fn start_finds_out_about_conditions_and_leaves_nothing() {
    // An answer to a stranger that lacks the object does not show that the bucket is public.
    for (quirk, expected) in [(Quirk::None, true), (Quirk::RefusesConditions, false), (Quirk::GreetsStrangers, true)] {
        let mock = S3Mock::start(quirk).await;
        let bucket = Bucket::open(mock.settings(), &"s3://bucket".parse().unwrap()).await.unwrap();
        assert_eq!(bucket.has_conditional_writes(), expected);
        assert!(mock.state().objects.is_empty());
    }
}

#[tokio::test]
async fn write_succeeds_if_its_first_attempt_arrived_without_an_answer() {
    let (mock, _, ring) = ring().await;
    mock.state().quirk = Quirk::LosesOneAnswer;
    ring.put(&key("a"), content(1, 10)).await.unwrap();
    assert_eq!(mock.state().quirk, Quirk::None);
}

#[tokio::test]
async fn write_outlasts_a_busy_server_but_the_start_does_not() {
    // The library sends each request seven times.
    let busy = Quirk::IsBusy(8);
    for quirk in [Quirk::None, Quirk::RefusesConditions] {
        let mock = S3Mock::start(quirk).await;
        let ring = Ring::in_bucket(open(mock.settings(), "p").await);
        mock.state().quirk = busy.clone();
        ring.put(&key("a"), content(1, 10)).await.unwrap();
    }
    let mock = S3Mock::start(busy).await;
    let error = Bucket::open(mock.settings(), &"s3://bucket/p".parse().unwrap()).await.unwrap_err();
    assert!(error.to_string().contains("503"), "{error}");
}

#[tokio::test]
async fn no_byte_of_a_damaged_block_is_passed_on() {
    let (mock, _, ring) = ring().await;
    let (key, good) = (key("a"), content(1, MIB));
    ring.put(&key, good.clone()).await.unwrap();
    let mut flipped = good.to_vec();
    flipped[600_000] ^= 1;
    let swapped = [&good[..MIB / 2], &good[3 * MIB / 4..], &good[MIB / 2..3 * MIB / 4]].concat();
    for damaged in [flipped, swapped] {
        mock.state().objects.get_mut("p/blobs/v/a").unwrap().1 = damaged.into();
        for part in [None, Some(530_000..530_001)] {
            assert_eq!(read(&ring, &key, part).await.err(), Some(RingError::Corrupt { key: key.clone() }));
        }
        assert!(read(&ring, &key, Some(5..300_000)).await.unwrap() == good[5..300_000]);
    }
    mock.state().objects.get_mut("p/blobs/v/a").unwrap().1.clear();
    assert_eq!(read(&ring, &key, Some(0..1)).await.err(), Some(RingError::Corrupt { key }));
}

#[tokio::test]
async fn server_that_knows_nothing_is_an_outage_and_not_an_absence() {
    let (mock, _, ring) = ring().await;
    mock.state().quirk = Quirk::KnowsNothing;
    assert!(matches!(ring.head(&key("a")).await, Err(RingError::Unavailable { .. })));
    assert!(matches!(read(&ring, &key("a"), None).await, Err(RingError::Unavailable { .. })));
}

#[tokio::test]
async fn full_bucket_refuses_writes_and_can_be_emptied() {
    let (mock, bucket, ring) = ring().await;
    ring.put(&key("a"), content(1, 10)).await.unwrap();
    mock.state().quirk = Quirk::IsFull;
    assert!(matches!(ring.put(&key("b"), content(1, 10)).await, Err(RingError::Full { .. })));
    assert!(bucket.check_writes().await.unwrap_err().to_string().contains("quota"));
    ring.delete(&key("a")).await.unwrap();
    assert_eq!(ring.head(&key("a")).await, Err(RingError::Deleted { key: key("a") }));
    bucket.check_writes().await.unwrap();
}

#[tokio::test]
async fn orphan_returns_unless_its_key_was_deleted() {
    let (_mock, bucket, ring) = ring().await;
    for key in [key("a"), key("b")] {
        ring.put(&key, content(1, 10)).await.unwrap();
        assert!(bucket.move_aside(&key).await.unwrap());
        assert_eq!(ring.head(&key).await, Err(RingError::NotFound { key }));
    }
    ring.delete(&key("b")).await.unwrap();
    assert!(!bucket.move_aside(&key("b")).await.unwrap(), "a tombstone has to stay");
    assert_eq!((bucket.move_back(&key("a")).await.unwrap(), bucket.move_back(&key("b")).await.unwrap()), (true, false));
    assert_eq!(ring.read_all(&key("a"), 10).await.unwrap(), content(1, 10));
    assert_eq!(ring.head(&key("b")).await, Err(RingError::Deleted { key: key("b") }));
    assert_eq!(bucket.list(Folder::Orphans).try_next().await.unwrap(), None);
}

#[tokio::test]
async fn virtual_hosted_requests_reach_the_bucket_with_every_kind_of_endpoint() {
    for endpoint in ["s3.localhost", "bucket.s3.localhost", "s3.localhost/bucket", "own-domain.localhost"] {
        let mock = S3Mock::start(Quirk::None).await;
        let ring = Ring::in_bucket(open(mock.virtual_hosted_settings(&format!("http://{endpoint}")), "p").await);
        ring.put(&key("a"), content(1, 10)).await.unwrap();
        assert!(mock.state().objects.contains_key("p/blobs/v/a"), "{endpoint}");
    }
}

#[tokio::test]
async fn own_domain_of_a_used_bucket_works_with_keys_for_one_prefix() {
    let (mock, _, ring) = ring().await;
    ring.put(&key("a"), content(1, 10)).await.unwrap();
    mock.state().quirk = Quirk::AllowsOnlyPrefix;
    let bucket = open(mock.virtual_hosted_settings("http://own-domain.localhost"), "p").await;
    Ring::in_bucket(bucket).head(&key("a")).await.unwrap();
}

async fn ring_with_class(quirk: Quirk) -> (S3Mock, Bucket, Ring) {
    let mock = S3Mock::start(quirk).await;
    let bucket = open(mock.settings(), "p").await.with_originals_class("COLD".parse().unwrap()).await.unwrap();
    (mock, bucket.clone(), Ring::in_bucket(bucket))
}

fn paths_with_class(mock: &S3Mock) -> Vec<String> {
    let state = mock.state();
    let with_class = state.objects.iter().filter(|(_, (headers, _))| headers.contains_key(CLASS_HEADER));
    with_class.map(|(path, _)| path.clone()).collect()
}

#[tokio::test]
async fn only_large_and_lasting_parts_of_originals_get_the_class() {
    for quirk in [Quirk::None, Quirk::RefusesConditions] {
        let (mock, _, ring) = ring_with_class(quirk).await;
        for name in ["a/0/original-000000", "a/0/tail-000001", "a/0/live-0-000001", "a/1/x.m4s", "b/0/original-000000"]
        {
            ring.put(&key(name), content(1, MIB / 8)).await.unwrap();
        }
        ring.put(&key("a/0/original-000001"), content(1, MIB / 8 - 1)).await.unwrap();
        ring.delete(&key("b/0/original-000000")).await.unwrap();
        ring.for_temporary_blobs().put(&key("c/0/original-000000"), content(1, MIB)).await.unwrap();
        assert_eq!(paths_with_class(&mock), ["p/blobs/v/a/0/original-000000"]);
    }
}

#[tokio::test]
async fn orphan_has_no_class_until_it_returns() {
    let (mock, bucket, ring) = ring_with_class(Quirk::None).await;
    let part = key("a/0/original-000000");
    ring.put(&part, content(1, MIB)).await.unwrap();
    bucket.move_aside(&part).await.unwrap();
    assert_eq!(paths_with_class(&mock), Vec::<String>::new());
    bucket.move_back(&part).await.unwrap();
    assert_eq!(paths_with_class(&mock), ["p/blobs/v/a/0/original-000000"]);
}

#[tokio::test]
async fn start_refuses_a_class_that_cannot_be_written_or_read_and_leaves_nothing() {
    for (quirk, words) in [
        (Quirk::RefusesClasses, "cannot put an object in the storage class COLD"),
        (Quirk::ArchivesClasses, "cannot read an object in the storage class COLD"),
        (Quirk::IsFull, "quota"),
    ] {
        let (mock, bucket, _) = ring().await;
        mock.state().quirk = quirk;
        let error = bucket.with_originals_class("COLD".parse().unwrap()).await.unwrap_err();
        assert!(error.to_string().contains(words), "{error}");
        assert_eq!(paths_with_class(&mock), Vec::<String>::new());
    }
}

#[tokio::test]
async fn class_that_fails_after_the_start_is_reported() {
    let (mock, bucket, ring) = ring_with_class(Quirk::None).await;
    mock.state().quirk = Quirk::RefusesClasses;
    ring.put(&key("a/0/original-000000"), content(1, MIB)).await.unwrap_err();
    assert!(bucket.check_writes().await.unwrap_err().to_string().contains("storage class COLD"));
}
