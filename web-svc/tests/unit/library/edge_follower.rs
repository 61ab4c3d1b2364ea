//! Unit tests of `library::live::edge_follower`.

use std::time::Duration;

use futures_util::future::join_all;
use tokio::time::{Instant, sleep, sleep_until};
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
    follower.newest(0, tasks, &CancellationToken::new(), || look).await.segments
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
    let known = lock(&follower.0.state).newest.segments;
    assert_eq!(segments(&follower, &tasks).await, known + 1);
}

#[tokio::test(start_paused = true)]
async fn waiting_viewers_share_one_task_and_get_the_segment_as_soon_as_it_is_found() {
    let follower = EdgeFollower::default();
    let tasks = TaskTracker::new();
    let stop = CancellationToken::new();
    let began = Instant::now();
    let stored_at = began + Duration::from_millis(1030);
    let look = move |last: Newest| async move { Newest { segments: u32::from(Instant::now() >= stored_at), ..last } };
    let wait = async |_| (follower.newest(1, &tasks, &stop, || look).await.segments, Instant::now());
    let store = async {
        sleep_until(stored_at).await;
        follower.hurry();
    };
    let (answers, ()) = tokio::join!(join_all((0..10).map(wait)), store);
    assert_eq!(answers, [(1, stored_at); 10]);
    assert_eq!(tasks.len(), 1);
}

#[tokio::test(start_paused = true)]
async fn looks_that_are_slower_than_the_broadcast_catch_up() {
    let began = Instant::now();
    let stored = move || u32::try_from(began.elapsed().as_millis() / 500).unwrap();
    let look = move |last: Newest| async move {
        sleep(Duration::from_millis(700)).await;
        let segments = if last.is_recent { last.segments + 1 } else { stored() };
        Newest { segments, is_recent: true, is_final: false }
    };
    let follower = EdgeFollower::default();
    let tasks = TaskTracker::new();
    for _ in 0..100 {
        let found = follower.newest(0, &tasks, &CancellationToken::new(), || look).await.segments;
        assert!(stored() - found < 8, "{found} of {}", stored());
        sleep(Duration::from_secs(1)).await;
    }
}
