//! Tracks the health of the nodes.

use std::{collections::BTreeMap, time::Duration};

use jiff::{SignedDuration, Timestamp};
use tokio::{sync::watch, time::Instant};
use triton_api::{
    NodeId,
    rest::{
        cluster::NodeHealth,
        layout::{LayoutNode, LayoutRecord, NodeState},
        storage::{DiskState, NodeInfo},
    },
};

use super::{
    machines::{self, Machines},
    replacement::NodeObservation,
};

/// The longest wait for the answer to one probe.
pub(crate) const PROBE_TIMEOUT: Duration = Duration::from_secs(2);
/// After this many missed probes in a row, a node counts as down.
const MISSES_DOWN: u32 = 3;
/// Far more than a round of probes takes, and less than signatures tolerate.
const CLOCK_DIFFERENCE_MAX: SignedDuration = SignedDuration::from_mins(2);

/// The reason why a probe failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Miss {
    Silence,
    WrongSecret,
    /// It refuses signatures, because the clocks differ.
    WrongClock,
    /// It was away for too long, and serves nothing.
    Outdated,
    /// This node answers at the address.
    OtherNode(NodeId),
    /// The same, and that node is writable, has no content, and was never part of a cluster.
    EmptyNode(NodeId),
}

/// The known state of a node.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct NodeStatus {
    /// Probes missed in a row; `None` before the first answer.
    misses: Option<u32>,
    /// Probes answered in a row.
    answers: u32,
    /// The time of the first missed, or first answered, probe of the current series.
    pub(crate) since: Option<Timestamp>,
    /// The same moment on a monotonic clock.
    started: Option<Instant>,
    /// Its last answer.
    pub(crate) info: Option<NodeInfo>,
    /// The result of the last probe, if it failed.
    pub(crate) miss: Option<Miss>,
    /// The time since which all probes have failed in this way.
    miss_since: Option<Instant>,
    /// True if the last probe showed that its clock differs from that of this process.
    pub(crate) has_other_clock: bool,
}

impl NodeStatus {
    pub(crate) fn health(&self) -> NodeHealth {
        match self.misses {
            Some(0) => NodeHealth::Up,
            Some(misses) if misses >= MISSES_DOWN => NodeHealth::Down,
            None | Some(_) => NodeHealth::Suspect,
        }
    }

    /// The facts that decide whether it is replaced.
    pub(crate) fn observation(&self) -> NodeObservation {
        let silent_for = self.started.filter(|_| self.misses != Some(0)).map(|started| started.elapsed());
        NodeObservation {
            health: self.health(),
            silent_for: silent_for.unwrap_or_default(),
            answers: self.answers,
            writable: self.info.as_ref().is_some_and(|info| info.disk == DiskState::Ok),
            epoch: self.info.as_ref().and_then(|info| info.epoch),
        }
    }

    /// The empty node that has answered all probes of this node for at least `time`.
    pub(crate) fn empty_node_for(&self, time: Duration) -> Option<NodeId> {
        let Some(Miss::EmptyNode(id)) = self.miss else { return None };
        (self.miss_since?.elapsed() >= time).then_some(id)
    }

    fn after_probe(self, answer: Result<NodeInfo, Miss>) -> Self {
        let answered = answer.is_ok();
        let has_other_clock = match &answer {
            Ok(info) => info.now.is_some_and(|now| Timestamp::now().duration_since(now).abs() > CLOCK_DIFFERENCE_MAX),
            Err(miss) => *miss == Miss::WrongClock,
        };
        let is_new_series = self.started.is_none() || answered != (self.misses == Some(0));
        let (since, started) =
            if is_new_series { (Some(Timestamp::now()), Some(Instant::now())) } else { (self.since, self.started) };
        if answered {
            return Self {
                misses: Some(0),
                answers: self.answers.saturating_add(1),
                since,
                started,
                info: answer.ok(),
                miss: None,
                miss_since: None,
                has_other_clock,
            };
        }
        let misses = Some(self.misses.unwrap_or(0).saturating_add(1));
        let miss = answer.err();
        let miss_since = if miss == self.miss { self.miss_since } else { Some(Instant::now()) };
        Self { misses, answers: 0, since, started, info: self.info, miss, miss_since, has_other_clock }
    }
}

/// The status of every node of the layout.
#[derive(Debug)]
pub(crate) struct HealthBoard {
    nodes: watch::Sender<BTreeMap<NodeId, NodeStatus>>,
}

impl HealthBoard {
    pub(crate) fn new() -> Self {
        Self { nodes: watch::Sender::new(BTreeMap::new()) }
    }

    /// Records the answers of one round of probes, and forgets nodes that have left.
    pub(crate) fn record_probes(&self, record: &LayoutRecord, answers: Vec<(NodeId, Result<NodeInfo, Miss>)>) {
        self.nodes.send_modify(|nodes| {
            nodes.retain(|id, _| record.node(*id).is_some());
            for (id, answer) in answers {
                let before = nodes.remove(&id).unwrap_or_default();
                let health = before.health();
                let after = before.after_probe(answer);
                if health != after.health() {
                    tracing::info!(node.id = %id, before = ?health, after = ?after.health(), "a node's health changed");
                }
                nodes.insert(id, after);
            }
        });
        self.update_metrics(record);
    }

    pub(crate) fn status(&self, node: &LayoutNode) -> NodeStatus {
        self.nodes.borrow().get(&node.id).cloned().unwrap_or_default()
    }

    /// The health that decisions may rely on: a node that is marked down counts as down, even if it answers again.
    pub(crate) fn health(&self, node: &LayoutNode) -> NodeHealth {
        if node.state == NodeState::Down { NodeHealth::Down } else { self.status(node).health() }
    }

    /// The last answer of each node, however old it is.
    pub(crate) fn last_infos(&self) -> BTreeMap<NodeId, NodeInfo> {
        self.infos(|_| true)
    }

    /// The last answers of the nodes that are not down. One missed probe does not change a verdict.
    pub(crate) fn current_infos(&self) -> BTreeMap<NodeId, NodeInfo> {
        self.infos(|status| status.health() != NodeHealth::Down)
    }

    fn infos(&self, counts: fn(&NodeStatus) -> bool) -> BTreeMap<NodeId, NodeInfo> {
        let nodes = self.nodes.borrow();
        nodes
            .iter()
            .filter(|(_, status)| counts(status))
            .filter_map(|(id, status)| Some((*id, status.info.clone()?)))
            .collect()
    }

    pub(crate) fn machines(&self, nodes: &[&LayoutNode]) -> Machines {
        machines::locate(nodes, &self.last_infos())
    }

    pub(crate) fn subscribe(&self) -> watch::Receiver<BTreeMap<NodeId, NodeStatus>> {
        self.nodes.subscribe()
    }

    fn update_metrics(&self, record: &LayoutRecord) {
        for (health, name) in [(NodeHealth::Up, "up"), (NodeHealth::Suspect, "suspect"), (NodeHealth::Down, "down")] {
            let nodes = record.nodes().into_iter().filter(|node| self.health(node) == health).count();
            metrics::gauge!("triton_cluster_nodes", "health" => name)
                .set(f64::from(crate::changes::change_plan::count(nodes)));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_is_suspect_at_first_and_down_after_some_misses() {
        let mut status = NodeStatus::default();
        assert_eq!(status.health(), NodeHealth::Suspect);
        for expected in [NodeHealth::Suspect, NodeHealth::Suspect, NodeHealth::Down, NodeHealth::Down] {
            status = status.after_probe(Err(Miss::Silence));
            assert_eq!(status.health(), expected);
        }
    }

    #[test]
    fn clock_differs_from_two_minutes_on_in_either_direction() {
        let differs = |minutes| {
            let now = Some(Timestamp::now() + SignedDuration::from_mins(minutes));
            let info = NodeInfo { now, ..crate::sample::info(NodeId::from_u128(1)) };
            NodeStatus::default().after_probe(Ok(info)).has_other_clock
        };
        assert_eq!([-3, -1, 1, 3].map(differs), [true, false, false, true]);
    }

    #[tokio::test(start_paused = true)]
    async fn only_the_time_of_the_same_empty_node_counts() {
        let minute = Duration::from_secs(60);
        let id = NodeId::from_u128(1);
        let mut status = NodeStatus::default();
        for (miss, expected) in [
            (Miss::OtherNode(id), None),
            (Miss::OtherNode(id), None),
            (Miss::EmptyNode(NodeId::from_u128(2)), None),
            (Miss::EmptyNode(id), None),
            (Miss::EmptyNode(id), Some(id)),
        ] {
            status = status.after_probe(Err(miss));
            assert_eq!(status.empty_node_for(minute), expected, "{miss:?}");
            tokio::time::advance(minute).await;
        }
    }

    #[test]
    fn since_is_the_first_missed_probe_and_each_miss_resets_the_answers() {
        let info: NodeInfo = serde_json::from_value(serde_json::json!({
            "id": "01990000-0000-7000-8000-000000000002", "version": "1", "epoch": null, "capacity_bytes": 1,
            "free_bytes": 1, "used_bytes": 0, "blobs": 0, "quarantined": 0, "disk": "ok",
        }))
        .unwrap();
        let up = NodeStatus::default().after_probe(Ok(info.clone())).after_probe(Ok(info.clone()));
        assert_eq!((up.observation().answers, up.observation().silent_for), (2, Duration::ZERO));
        let missed = up.clone().after_probe(Err(Miss::Silence));
        assert!(missed.since > up.since);
        let down = missed.clone().after_probe(Err(Miss::Silence)).after_probe(Err(Miss::Silence));
        assert_eq!((down.since, down.health(), down.observation().answers), (missed.since, NodeHealth::Down, 0));
        let back = down.clone().after_probe(Ok(info));
        assert!(back.since > down.since);
        assert_eq!((back.observation().answers, back.observation().writable), (1, true));
    }
}
