//! Unit tests of `library::live::edge_follower`.

use std::time::Duration;

use futures_util::future::join_all;
use tokio::time::{Instant, sleep};
use tokio_util::{sync::CancellationToken, task::TaskTracker};
use web_svc::{
    base::lock,
    library::live::edge_follower::{EdgeFollower, IDLE_MAX, Newest},
};

/// Each look takes 300 ms, and finds one more segment.
async fn segments(follower: &EdgeFollower, tasks: &TaskTracker) -> u32 {
    let look = |last: Newest| async move {
        sleep(Duration::from_millis(300)).await;
        Newest { segments: last.segments + 1, ..last }
    };
    follower.newest(tasks, &CancellationToken::new(), || look).await.segments
}

#[tokio::test(start_paused = true)]
async fn only_the_first_viewers_wait_for_slow_storage() {
    let follower = EdgeFollower::default();
    let tasks = TaskTracker::new();
    assert_eq!(join_all((0..10).map(|_| segments(&follower, &tasks))).await, [1; 10]);
    sleep(Duration::from_secs(1)).await;
    let began = Instant::now();
    assert_eq!(segments(&follower, &tasks).await, 4);
    assert_eq!((began.elapsed(), tasks.len()), (Duration::ZERO, 1));
}

#[tokio::test(start_paused = true)]
async fn storage_rests_until_a_viewer_returns() {
    let follower = EdgeFollower::default();
    let tasks = TaskTracker::new();
    segments(&follower, &tasks).await;
    sleep(2 * IDLE_MAX).await;
    assert!(tasks.is_empty());
    let known = lock(&follower.0).newest.segments;
    assert_eq!(segments(&follower, &tasks).await, known + 1);
}
