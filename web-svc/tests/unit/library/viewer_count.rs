//! Unit tests of `library::live::viewer_count`.

use std::time::Duration;

use tokio::time::advance;
use web_svc::library::live::viewer_count::ViewerCount;

#[tokio::test(start_paused = true)]
async fn viewers_behind_a_cache_count_once_until_they_leave() {
    let mut count = ViewerCount::default();
    let mut totals = Vec::new();
    // Three viewers take turns, so each one reports every 21 s.
    for turn in 0..10 {
        if turn < 6 {
            count.add_request(turn);
            count.add_report(turn < 3);
        }
        totals.push(count.total());
        advance(Duration::from_secs(7)).await;
    }
    assert_eq!(totals, [1, 2, 3, 3, 3, 3, 3, 2, 1, 0]);
}
