//! The ring's limits, in one place.

use std::{path::PathBuf, time::Duration};

/// The limits of a node's circuit breaker.
#[derive(Debug, Clone, Copy)]
pub struct BreakerLimits {
    /// This many failures in a row open the circuit.
    pub failures_max: u32,
    /// The pause before the first probe.
    pub backoff_min: Duration,
    /// The longest pause between probes.
    pub backoff_max: Duration,
    /// The longest wait for a probe's answer.
    pub probe_timeout: Duration,
}

impl Default for BreakerLimits {
    fn default() -> Self {
        Self {
            failures_max: 3,
            backoff_min: Duration::from_millis(500),
            backoff_max: Duration::from_secs(10),
            probe_timeout: Duration::from_secs(1),
        }
    }
}

/// Limits of a [`Ring`](super::Ring). The defaults suit nodes on one network.
#[derive(Debug, Clone)]
pub struct RingLimits {
    /// Bytes of blobs that are written at once, including copies beyond the quorum; further writers wait.
    pub write_bytes_in_flight_max: usize,
    /// A write counts as at least this many bytes, which also limits the number of writes.
    pub write_bytes_min: usize,
    /// The longest time that a write waits for its quorum.
    pub put_timeout: Duration,
    /// The longest time that the requests of a write or a delete continue in the background after its quorum.
    pub after_quorum_timeout: Duration,
    /// If a replica is silent for this long and the quorum is missing, a fallback replica gets a copy.
    pub fallback_delay: Duration,
    /// The longest time that a write with a quorum on one machine, or in one zone, waits for a copy elsewhere.
    pub spread_timeout: Duration,
    /// The longest time that a writer with an old epoch waits for the new layout.
    pub stale_layout_wait: Duration,
    /// The longest time that a delete waits for its quorum.
    pub delete_timeout: Duration,
    /// The time that a delete waits for the replicas beyond its quorum; then they continue in the background.
    pub delete_grace: Duration,
    /// The longest time that a reader waits for the head of an answer, over all replicas.
    pub open_timeout: Duration,
    /// The shortest delay before a hedge. The delay is longer if answers usually take longer (p95).
    pub hedge_delay_min: Duration,
    /// Hedges per hundred requests.
    pub hedge_percent: u32,
    /// Hedges that may be sent at once after a time without any.
    pub hedge_burst: u32,
    /// If a replica has not begun to answer after this time, the reader asks another one, without using the hedge
    /// budget. Grows with p95.
    pub answer_timeout_min: Duration,
    /// The upper limit of the growth of [`Self::answer_timeout_min`].
    pub answer_timeout_max: Duration,
    /// A stream that is silent for this long resumes from another replica. Doubles with each resume.
    pub silence_max: Duration,
    /// The minimum rate of a stream, measured over a third of [`Self::silence_max`] while the reader waits. A slower
    /// stream resumes from another replica. Each resume divides the rate by four.
    pub bytes_per_second_min: u64,
    /// A stream below this rate, measured the same way, may hedge once: it changes to another replica if the hedge
    /// budget allows it and that replica answers within [`Self::answer_timeout_min`].
    pub hedge_below_bytes_per_second: u64,
    /// The number of resumes per stream.
    pub resumes_max: u32,
    /// The number of active nodes that are asked as possible fallback replicas if no replica could send the blob.
    /// Draining nodes are asked in addition.
    pub fallbacks_max: usize,
    /// The number of background checks at once. They measure replicas that were slower than another one, and look for
    /// damaged copies.
    pub background_checks_max: usize,
    /// The circuit breakers.
    pub breaker: BreakerLimits,
    /// The zone of this process. Nodes in the same zone are preferred.
    pub zone: Option<String>,
    /// The file that remembers which partitions lack a copy. Without a file, a crash forgets them. Its size is limited
    /// by the number of partitions times the number of nodes.
    pub degraded_file: Option<PathBuf>,
    /// The longest time that a write or a delete waits until [`Self::degraded_file`] is durable.
    pub degraded_save_timeout: Duration,
}

impl Default for RingLimits {
    fn default() -> Self {
        Self {
            write_bytes_in_flight_max: 64 * 1024 * 1024,
            write_bytes_min: 64 * 1024,
            put_timeout: Duration::from_secs(30),
            after_quorum_timeout: Duration::from_secs(5),
            fallback_delay: Duration::from_secs(1),
            spread_timeout: Duration::from_secs(5),
            stale_layout_wait: Duration::from_secs(5),
            delete_timeout: Duration::from_secs(10),
            delete_grace: Duration::from_millis(500),
            open_timeout: Duration::from_secs(10),
            hedge_delay_min: Duration::from_millis(30),
            hedge_percent: 5,
            hedge_burst: 10,
            answer_timeout_min: Duration::from_millis(250),
            answer_timeout_max: Duration::from_secs(1),
            silence_max: Duration::from_millis(750),
            // 240p, the lowest rendition of most videos, may need this much. A slower stream stalls every viewer.
            bytes_per_second_min: 64 * 1024,
            // 1080p may need this much.
            hedge_below_bytes_per_second: 1024 * 1024,
            resumes_max: 8,
            fallbacks_max: 16,
            background_checks_max: 64,
            breaker: BreakerLimits::default(),
            zone: None,
            degraded_file: None,
            degraded_save_timeout: Duration::from_secs(1),
        }
    }
}
