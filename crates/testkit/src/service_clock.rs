//! Moves the clock of a web service, and runs its background work on request.

use std::{future::Future, panic::Location, time::Duration};

use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::UnixStream,
    time::{Instant, sleep},
};

use crate::Site;

/// The time for which deleted blobs stay available.
const TRASH_GRACE: Duration = Duration::from_secs(10);
const TIDY_DEADLINE: Duration = Duration::from_secs(120);
const STEP_PAUSE: Duration = Duration::from_millis(100);

/// Background work of a web service. Only the leader does all of it.
#[derive(Debug, Clone, Copy)]
pub enum Work {
    /// Deletes trash, and ends uploads that nobody continues.
    Janitor,
    /// Commits the reports of players.
    Statistics,
    /// Merges old statistics, and deletes those without an owner.
    StatisticsSweep,
    /// Deletes comments without an owner.
    CommentSweep,
    /// Empties the collections whose day has come.
    DeletionDays,
    /// Finishes interrupted handovers, removals and ends of a year.
    Tasks,
    /// Compares the members of courses with the lists of their platforms.
    CourseMembers,
    /// Queues the mails about notices.
    NoticeMails,
    /// Records how well videos play.
    Experience,
    /// Records the used space.
    Health,
    /// Checks the space of etcd, and compacts its history.
    EtcdUpkeep,
}

impl Work {
    fn name(self) -> &'static str {
        match self {
            Self::Janitor => "empty the trash",
            Self::Statistics => "commit statistics",
            Self::StatisticsSweep => "sweep statistics",
            Self::CommentSweep => "sweep comments",
            Self::DeletionDays => "empty collections",
            Self::Tasks => "finish interrupted tasks",
            Self::CourseMembers => "check the members of courses",
            Self::NoticeMails => "mail notices",
            Self::Experience => "record the experience",
            Self::Health => "record the health",
            Self::EtcdUpkeep => "check and compact etcd",
        }
    }
}

impl Site {
    /// Moves the clock of the service's process, in full seconds. The restart of a process sets it back.
    pub async fn pass(&self, time: Duration) {
        self.tell_clock(&format!("pass {}", time.as_secs())).await;
    }

    /// Runs a round of this work now, and waits for its end.
    pub async fn round(&self, work: Work) {
        self.tell_clock(&format!("round {}", work.name())).await;
    }

    /// Empties the trash until `condition` returns true. One round is not always enough, because running jobs and
    /// requests throw their blobs away only when they end.
    #[track_caller]
    pub fn tidy_until<F: Future<Output = bool>>(&self, mut condition: impl FnMut() -> F) -> impl Future<Output = ()> {
        let caller = Location::caller();
        async move {
            let began = Instant::now();
            while !condition().await {
                assert!(began.elapsed() < TIDY_DEADLINE, "not within {TIDY_DEADLINE:?}: the condition at {caller}");
                sleep(STEP_PAUSE).await;
                self.pass(TRASH_GRACE).await;
                self.round(Work::Janitor).await;
            }
        }
    }

    async fn tell_clock(&self, line: &str) {
        let mut socket = UnixStream::connect(self.clock_socket()).await.unwrap();
        socket.write_all(format!("{line}\n").as_bytes()).await.unwrap();
        let mut answer = String::new();
        socket.read_to_string(&mut answer).await.unwrap();
        assert_eq!(answer, "done", "{line}");
    }
}

/// Lets the clocks of these services run ten times as fast during `work`. It skips the pauses between retries, whose
/// beginning a test cannot see.
pub async fn fast_forward<T>(sites: &[&Site], work: impl Future<Output = T>) -> T {
    let passing = async {
        loop {
            sleep(STEP_PAUSE).await;
            for site in sites {
                site.pass(Duration::from_secs(1)).await;
            }
        }
    };
    // Cancel safe: a last second may or may not pass.
    tokio::select! {
        done = work => done,
        never = passing => never,
    }
}
