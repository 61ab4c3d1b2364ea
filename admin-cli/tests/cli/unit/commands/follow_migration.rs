//! Unit tests of `follow_migration`.

use admin_cli::follow_migration::line;
use triton_api::rest::rebalance::{Rebalance, RebalancePhase};

use crate::rebalance_cli::state;

fn moving() -> Rebalance {
    Rebalance {
        partitions_done: 12,
        partitions_total: 410,
        bytes_done: 5 << 20,
        bytes_total: 1 << 30,
        bytes_per_second: 10 << 20,
        eta_seconds: Some(102),
        ..state(RebalancePhase::Migrating, 3)
    }
}

#[test]
fn line_tells_progress_rate_and_time_left() {
    assert_eq!(line(&moving()), "12/410 partitions, 5.0 MiB of 1.0 GiB, 10 MiB/s, 2 min left");
    let paused = Rebalance { phase: RebalancePhase::Paused, errors: vec!["n2: disk full".to_owned()], ..moving() };
    assert_eq!(line(&paused), "12/410 partitions, 5.0 MiB of 1.0 GiB, paused, last error: n2: disk full");
}
