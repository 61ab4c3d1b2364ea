use serde_json::json;
use triton_api::rest::video::VideoState;

use crate::{lists::video, run, run_with, scripted_server::Server};

const SEARCH: &str = "GET /api/v1/search";

#[tokio::test]
async fn search_marks_whole_words_and_names_slides() {
    let server = Server::start().await;
    let sentences = [(65_000, "A cat, no catalogue.\u{1b}", "speech"), (2000, "cat在東京都内", "slide")].map(
        |(ms, text, source)| json!({"start_ms": ms, "end_ms": ms, "text": text, "language": "en", "source": source}),
    );
    let found = json!({"video": video("Cats", VideoState::Ready), "matches": 2, "sentences": sentences,
        "match_times_ms": [2000, 65_000], "matched_words": ["Cats", "cat", "東京", "京都"]});
    server.on(SEARCH, 200, &json!({"items": [found], "next_cursor": null}));
    let shown = run_with(&server.url, &["search", "cat"], &[("CLICOLOR_FORCE", "1")]).await;
    let expected = "\
AZqxJ2QkcYuS5T3mVb0aXw  <Cats>
     1:05  A <cat>, no catalogue.\u{fffd}
     0:02  [slide] <cat>在<東京都>内
";
    assert_eq!(shown.stdout.replace("\u{1b}[1m", "<").replace("\u{1b}[0m", ">"), expected, "{}", shown.stderr);
}

#[tokio::test]
async fn search_is_ranked_unless_it_is_plain() {
    let server = Server::start().await;
    server.on(SEARCH, 200, &json!({"items": [], "next_cursor": null}));
    for (arguments, sent, is_ranked) in [
        ("why cats", "q=why+cats", true),
        ("cats --collection AZqxJ2QkcYuS5T3mVb0aXw", "collection=AZqxJ2QkcYuS5T3mVb0aXw", true),
        ("cats --from 2026-07-12T00:00Z", "recorded_from=2026-07-12T00", true),
        ("cats --plain", "q=cats", false),
        ("cats --before 2026-07-12T00:00Z", "recorded_before=2026-07-12T00", true),
    ] {
        let line = format!("search {arguments}");
        let shown = run(&server.url, &line.split(' ').collect::<Vec<_>>()).await;
        assert_eq!(shown.stdout, "Nothing found.\n", "{}", shown.stderr);
        let asked = server.seen().pop().unwrap().line;
        assert_eq!((asked.contains(sent), asked.contains("match=best")), (true, is_ranked), "{asked}");
    }
}
