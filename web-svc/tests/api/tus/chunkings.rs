//! The stored original does not depend on the chunks of the upload.

use proptest::{
    strategy::{Strategy as _, ValueTree as _},
    test_runner::{Config, TestRunner},
};
use triton_testkit::Site;

use super::{assert_download, assert_nothing_left, assert_parts_only};
use crate::{
    NO_ENCODING,
    support::{
        sized_clip::clip,
        test_app::TestApp,
        tus_client::{Tus, id_of},
    },
};

const LEN: usize = (17 << 20) + 4_321;
/// Each case sends 17 MiB through a real service.
const CASES: usize = 5;

/// The way a chunk is sent.
#[derive(Debug, Clone, Copy)]
enum Transfer {
    Whole,
    /// The connection breaks after this many bytes, and the client asks for the offset.
    Broken(usize),
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn any_chunking_gives_the_same_original() {
    let (web, content) = (TestApp::start(NO_ENCODING).await, clip(LEN));
    let mut runner = TestRunner::new(Config { failure_persistence: None, ..Config::default() });
    let chunk = (1..6_usize << 20, proptest::option::weighted(0.2, 0.0..1.0_f64));
    let chunkings = proptest::collection::vec(chunk, 1..9);
    for case in 0..CASES {
        let chunking = chunkings.new_tree(&mut runner).unwrap().current();
        let chunks: Vec<_> = chunking.iter().map(|(len, broken)| (*len, transfer(*len, *broken))).collect();
        let id = upload(&web, &content, &chunks).await;
        assert_download(&web, &id, &content).await;
        assert_parts_only(&web, LEN).await;
        let deleted =
            reqwest::Client::new().delete(format!("{}/api/v1/videos/{id}?now=true", web.origin)).send().await.unwrap();
        assert_eq!(deleted.status(), 204, "case {case}: {chunks:?}");
        assert_nothing_left(&web).await;
    }
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    clippy::cast_precision_loss,
    reason = "any position is fine"
)]
fn transfer(len: usize, broken: Option<f64>) -> Transfer {
    broken.map_or(Transfer::Whole, |share| Transfer::Broken((len as f64 * share) as usize))
}

async fn upload(web: &Site, content: &[u8], chunks: &[(usize, Transfer)]) -> String {
    let tus = Tus::new(web);
    let path = tus.create(content.len(), &[]).await;
    let mut offset = 0;
    let remaining = [(content.len(), Transfer::Whole); 4];
    for (len, transfer) in chunks.iter().copied().chain(remaining) {
        let end = (offset + len).min(content.len());
        match transfer {
            Transfer::Whole => {
                let answer = tus.patch(&path, offset as u64, &content[offset..end]).await;
                // The server may process the previous broken request only now.
                assert!(matches!(answer.status, 204 | 409), "{chunks:?}: {answer:?}");
                offset = usize::try_from(tus.head(&path).await.offset()).unwrap();
            }
            Transfer::Broken(sent) => {
                let mut slow = tus.begin_patch(&path, offset as u64, end - offset).await;
                slow.send(&content[offset..(offset + sent).min(end)]).await;
                drop(slow);
                offset = usize::try_from(tus.head(&path).await.offset()).unwrap();
            }
        }
    }
    assert_eq!(offset, content.len(), "{chunks:?}");
    id_of(&path).to_owned()
}
