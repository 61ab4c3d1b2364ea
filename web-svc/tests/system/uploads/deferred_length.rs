//! Uploads of unknown length, for example of a recording that is still running.

use triton_testkit::WebService;

use crate::{
    NO_ENCODING,
    api::tus::{assert_download, assert_nothing_left, assert_parts_only},
    support::{
        sized_clip::clip,
        test_app::TestApp,
        tus_client::{Tus, UPLOADS, id_of},
    },
};

const DEFERRED_LENGTH: (&str, &str) = ("upload-defer-length", "1");
const PART: usize = 8 << 20;

async fn create(tus: &Tus, headers: &[(&str, &str)]) -> String {
    let answer = tus.send("POST", UPLOADS, &[&[DEFERRED_LENGTH], headers].concat(), Vec::new()).await;
    assert_eq!(answer.status, 201, "{answer:?}");
    answer.header("location").unwrap().to_owned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn length_may_follow_with_the_last_bytes_or_after_them_even_after_a_restart() {
    let mut web = WebService::start(NO_ENCODING).await;
    let tus = Tus::new(&web);
    // The bytes after the last complete part are stored separately until the length is known.
    for (len, length_follows) in [(300_000, false), (300_000, true), (PART, true), (PART + 5, true)] {
        let content = clip(len);
        let path = create(&tus, &[]).await;
        let first = if length_follows { len } else { 100_000 };
        assert_eq!(tus.patch(&path, 0, &content[..first]).await.status, 204);
        if len == PART + 5 {
            web.process.kill();
            web.restart().await;
        }
        let head = tus.head(&path).await;
        assert_eq!((head.offset(), head.header("upload-defer-length")), (first as u64, Some("1")));
        assert_eq!(head.header("upload-length"), None);

        let length = len.to_string();
        let answer = tus.patch_with(&path, first as u64, &[("upload-length", &length)], &content[first..]).await;
        assert_eq!((answer.status, answer.offset()), (204, len as u64), "{answer:?}");
        let head = tus.head(&path).await;
        assert_eq!((head.header("upload-length"), head.header("upload-defer-length")), (Some(&*length), None));
        assert_download(&web, id_of(&path), &content).await;
        assert_eq!(tus.send("DELETE", &path, &[], Vec::new()).await.status, 204);
    }
    assert_nothing_left(&web).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn length_cannot_change_and_has_a_limit() {
    let web = TestApp::start(&["--transcode-slots", "0", "--upload-bytes-max", "200000"]).await;
    let (tus, content) = (Tus::new(&web), clip(150_000));
    let path = create(&tus, &[]).await;
    assert_eq!(tus.patch(&path, 0, &content[..100_000]).await.status, 204);
    for (len, status) in [("200001", 413), ("99999", 400), ("many", 400)] {
        let answer = tus.patch_with(&path, 100_000, &[("upload-length", len)], &[]).await;
        assert_eq!(answer.status, status, "{len}: {answer:?}");
    }
    let beyond = tus.patch(&path, 100_000, &vec![0; 100_001]).await;
    assert_eq!(beyond.status, 413, "{beyond:?}");
    assert_eq!(tus.head(&path).await.offset(), 100_000);

    let length = ("upload-length", "150000");
    assert_eq!(tus.patch_with(&path, 100_000, &[length], &content[100_000..120_000]).await.status, 204);
    let other = tus.patch_with(&path, 120_000, &[("upload-length", "150001")], &content[120_000..]).await;
    assert_eq!(other.status, 400, "{other:?}");
    // Some clients send it with every request.
    assert_eq!(tus.patch_with(&path, 120_000, &[length], &content[120_000..]).await.status, 204);
    assert_download(&web, id_of(&path), &content).await;
    assert_parts_only(&web, content.len()).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn partial_uploads_are_concatenated_after_their_lengths_are_known() {
    let (web, content) = (TestApp::start(NO_ENCODING).await, clip(300_000));
    let tus = Tus::new(&web);
    let mut paths = Vec::new();
    for part in content.chunks(150_000) {
        let path = create(&tus, &[("upload-concat", "partial")]).await;
        assert_eq!(tus.patch(&path, 0, part).await.status, 204);
        paths.push(path);
    }
    let concatenation = format!("final;{}", paths.join(" "));
    let too_early = tus.send("POST", UPLOADS, &[("upload-concat", &concatenation)], Vec::new()).await;
    assert_eq!(too_early.status, 409, "{too_early:?}");
    for path in &paths {
        assert_eq!(tus.patch_with(path, 150_000, &[("upload-length", "150000")], &[]).await.status, 204);
    }
    let answer = tus.send("POST", UPLOADS, &[("upload-concat", &concatenation)], Vec::new()).await;
    assert_eq!(answer.status, 201, "{answer:?}");
    assert_download(&web, id_of(answer.header("location").unwrap()), &content).await;
}
