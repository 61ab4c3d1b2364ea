//! The files and the image that podcast apps find in a feed.

use reqwest::Method;
use serde_json::json;
use triton_testkit::clips;

use super::{School, VIDEOS, collection, id, upload};
use crate::NO_ENCODING;

async fn feed(school: &School) -> String {
    school.web.text(&collection(&school.course, "/feed.xml")).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn episodes_have_a_format_that_apps_play() {
    let school = School::start(&[]).await;
    school.edit_course(json!({"visibility": "public"})).await;
    for (name, inputs, extension, media_type) in [
        ("talk.mkv", "-f lavfi -i testsrc2=s=160x90:r=10:d=9 -f lavfi -i sine=d=9 -c:v mpeg4", "mp4", "video/mp4"),
        ("talk.M4A", "-f lavfi -i sine=d=1", "m4a", "audio/x-m4a"),
    ] {
        let original = school.dir.path().join(name);
        clips::generate(&original, &inputs.split(' ').collect::<Vec<_>>());
        let video = id(&upload(&school.people.owner, &original, &[("collection", &school.course)], 202).await);
        school.people.owner.ready(&video).await;
        let (path, feed) = (format!("{VIDEOS}/{video}/podcast/episode.{extension}"), feed(&school).await);
        assert!(feed.contains(&format!("{path}\"")) && feed.contains(media_type), "{feed}");

        let request = || school.people.anonymous.request(Method::GET, &path);
        let answer = request().send().await.unwrap();
        assert_eq!(answer.headers()["content-type"], media_type);
        let (whole, saved) = (answer.bytes().await.unwrap(), school.dir.path().join("saved"));
        assert_eq!(&whole[4..8], b"ftyp");
        std::fs::write(&saved, &whole).unwrap();
        assert_eq!(clips::complaints(saved.to_str().unwrap()), "");
        for (first, last) in [(0, 1), (9, whole.len() / 2), (whole.len() / 2, whole.len() - 1)] {
            let part = request().header("range", format!("bytes={first}-{last}")).send().await.unwrap();
            assert_eq!(part.bytes().await.unwrap(), whole.slice(first..=last));
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn episode_and_image_end_with_their_permission() {
    let school = School::start(NO_ENCODING).await;
    school.edit_course(json!({"visibility": "public"})).await;
    let video = school.lecture("Cells").await;
    let path = format!("{VIDEOS}/{video}/podcast/episode.mp4");
    for (change, status) in [
        (json!({"allow_download": true}), 200),
        (json!({"allow_download": false}), 403),
        (json!({"allow_download": true, "collection": null}), 404),
    ] {
        school.edit(&video, change).await;
        let feed = feed(&school).await;
        assert_eq!(school.people.anonymous.status(Method::GET, &path).await.as_u16(), status);
        assert_eq!([feed.contains(&path), feed.contains("<itunes:image")], [status == 200, status != 404], "{feed}");
    }
}
