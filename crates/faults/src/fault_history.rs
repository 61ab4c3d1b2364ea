//! Records which faults a run has at what time. Guarantees depend on the parts that are affected.

use std::{collections::BTreeSet, sync::Mutex, time::Instant};

use crate::{
    fleet::{Fault, Part},
    lock,
};

/// The faults from each moment on.
#[derive(Debug, Default)]
pub(crate) struct FaultHistory(Mutex<Vec<(Instant, Vec<Fault>)>>);

impl FaultHistory {
    pub(crate) fn start(&self, fault: Fault) {
        self.change(|faults| faults.push(fault));
    }

    /// Ends a fault. Its part must answer again.
    pub(crate) fn end(&self, fault: Fault) {
        self.change(|faults| {
            if let Some(position) = faults.iter().position(|current| *current == fault) {
                faults.remove(position);
            }
        });
    }

    fn change(&self, change: impl FnOnce(&mut Vec<Fault>)) {
        let mut history = lock(&self.0);
        let mut faults = history.last().map_or_default(|(_, faults)| faults.clone());
        change(&mut faults);
        history.push((Instant::now(), faults));
    }

    /// The current faults.
    fn current(&self) -> Vec<Fault> {
        lock(&self.0).last().map_or_default(|(_, faults)| faults.clone())
    }

    /// The descriptions of the current faults.
    pub(crate) fn description(&self) -> String {
        let current: Vec<_> = self.current().iter().map(Fault::to_string).collect();
        if current.is_empty() { "no fault".to_owned() } else { current.join(", ") }
    }

    /// Returns true if a node has lost acknowledged content.
    pub(crate) fn is_content_lost(&self) -> bool {
        self.current().iter().any(|fault| fault.loses_content())
    }

    /// Returns true if clients could not rely on the part at any time since this moment.
    pub(crate) fn was_affected(&self, part: Part, since: Instant) -> bool {
        self.max_since(since, |affected| usize::from(affected.contains(&part))) > 0
    }

    /// The highest number of storage nodes on which clients could not rely at the same time since this moment. A
    /// whole machine counts as one, because its failure must do no more harm.
    pub(crate) fn affected_nodes(&self, since: Instant) -> usize {
        let is_node = |part: &&Part| matches!(part, Part::Storage(_) | Part::Machine(_) | Part::AnyStorage);
        self.max_since(since, |affected| affected.iter().filter(is_node).count())
    }

    fn max_since(&self, moment: Instant, count: impl Fn(&BTreeSet<Part>) -> usize) -> usize {
        let history = lock(&self.0);
        let before = history.partition_point(|(at, _)| *at <= moment).saturating_sub(1);
        let affected = |faults: &[Fault]| -> BTreeSet<Part> {
            faults.iter().filter(|fault| fault.affects_clients()).map(|fault| fault.part).collect()
        };
        history.iter().skip(before).map(|(_, faults)| count(&affected(faults))).max().unwrap_or(0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fleet::Effect;

    const FIRST: Fault = Fault::new(Part::Storage(1), Effect::Killed);
    const SECOND: Fault = Fault::new(Part::Storage(2), Effect::Suspended);

    #[test]
    fn the_maximum_includes_earlier_and_new_faults() {
        let history = FaultHistory::default();
        let first = Instant::now();
        assert_eq!(history.affected_nodes(first), 0);
        history.start(FIRST);
        history.start(FIRST);
        history.start(SECOND);
        history.end(FIRST);
        history.end(SECOND);
        let second = Instant::now();
        assert_eq!((history.affected_nodes(first), history.affected_nodes(second)), (2, 1));
        history.end(FIRST);
        assert_eq!((history.affected_nodes(second), history.affected_nodes(Instant::now())), (1, 0));
    }

    #[test]
    fn only_a_fault_that_overlaps_a_request_affects_it() {
        let history = FaultHistory::default();
        let (before, web) = (Instant::now(), Part::Web(0));
        assert!(!history.was_affected(web, before));
        history.start(Fault::new(web, Effect::Killed));
        let during = Instant::now();
        history.end(Fault::new(web, Effect::Killed));
        assert!(history.was_affected(web, before) && history.was_affected(web, during));
        assert!(!history.was_affected(web, Instant::now()) && !history.was_affected(Part::Web(1), before));
    }
}
