//! Unit tests of `library::videos::followers`.

use futures_util::FutureExt as _;
use triton_accounts::Identity;
use triton_api::{CollectionId, UserId, VideoId};
use triton_records::RecordKey;
use web_svc::library::videos::followers::Followers;

#[test]
fn only_its_own_video_and_collections_wake_a_stream() {
    let followers = Followers::default();
    let video = VideoId::generate();
    let home = CollectionId::generate();
    let interest = followers.add(video, vec![home], Identity::Operator { is_signed: true });
    for (key, wakes) in [
        (RecordKey::video(video).into(), true),
        (RecordKey::collection(home).into(), true),
        (RecordKey::video(VideoId::generate()).into(), false),
        (RecordKey::collection(CollectionId::generate()).into(), false),
        (RecordKey::position(UserId::LOCAL, video), false),
    ] {
        followers.wake_for(std::slice::from_ref(&key));
        assert_eq!(interest.changed.notified().now_or_never().is_some(), wakes, "{key}");
    }
}
