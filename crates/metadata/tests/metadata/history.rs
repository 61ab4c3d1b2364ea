//! Records the observations of clients, and checks if one client at a time could have caused them.
//!
//! Every write has a unique number, so the content of a record shows which write created it.

use std::{collections::HashMap, path::PathBuf, time::Duration};

use porcupine_rs::{CheckResult, Model, Operation};

/// The longest time to check the history of one record.
const CHECK_TIMEOUT: Duration = Duration::from_secs(60);

/// The number of the write that a record contains; `None` if the record does not exist.
pub(crate) type Content = Option<u64>;

/// The condition of a client's change.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Condition {
    Is(Content),
    Anything,
}

/// The effect of a client's change if the condition holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Step {
    Put(u64),
    Delete,
    Check,
}

/// The answer that a client got.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Outcome {
    /// The change is committed at this revision.
    Done(u64),
    /// The condition does not hold.
    Refused,
    /// No answer: the change may have happened, may still happen, or never will.
    Unknown,
}

/// One call of a client.
#[derive(Debug, Clone)]
pub(crate) struct Call {
    pub(crate) client: u32,
    pub(crate) key: usize,
    pub(crate) condition: Condition,
    pub(crate) step: Step,
    pub(crate) outcome: Outcome,
    /// Nanoseconds on the clock of the test.
    pub(crate) called_ns: i64,
    pub(crate) returned_ns: i64,
}

/// A record that was read from a local store.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Observation {
    pub(crate) number: u64,
    pub(crate) revision: u64,
    pub(crate) at_ns: i64,
}

/// The observations of clients.
#[derive(Debug, Default)]
pub(crate) struct History {
    pub(crate) calls: Vec<Call>,
    pub(crate) observations: Vec<Observation>,
}

impl History {
    pub(crate) fn join(&mut self, other: Self) {
        self.calls.extend(other.calls);
        self.observations.extend(other.observations);
    }

    pub(crate) fn count(&self, is_counted: impl Fn(&Outcome) -> bool) -> usize {
        self.calls.iter().filter(|call| is_counted(&call.outcome)).count()
    }

    /// Panics unless a sequence of single changes, in the order of their revisions, explains the history.
    pub(crate) fn assert_linearizable(&self, key: usize) {
        let first_seen = self.first_observations();
        let calls = self.calls.iter().filter(|call| call.key == key);
        let operations: Vec<_> = calls.map(|call| operation(call, &first_seen)).chain([end()]).collect();
        let verdict = porcupine_rs::check_operations_timeout::<Register>(&operations, CHECK_TIMEOUT);
        if verdict != CheckResult::Ok {
            let path = draw_history(key, &operations).display().to_string();
            panic!(
                "{verdict:?}: no order of the {} calls on record {key} explains them; see {path}",
                operations.len() - 1
            );
        }
    }

    /// The time at which each write was first read. Panics if a write was committed twice.
    fn first_observations(&self) -> HashMap<u64, Observation> {
        let mut first: HashMap<u64, Observation> = HashMap::new();
        for observation in &self.observations {
            let known = first.entry(observation.number).or_insert(*observation);
            let (one, other) = (known.revision, observation.revision);
            assert_eq!(one, other, "write {} was committed at two revisions", observation.number);
            known.at_ns = known.at_ns.min(observation.at_ns);
        }
        for call in &self.calls {
            if let (Step::Put(number), Outcome::Done(revision)) = (call.step, call.outcome)
                && let Some(seen) = first.get(&number)
            {
                assert_eq!(
                    seen.revision, revision,
                    "write {number} was read at a different revision than its commit returned"
                );
            }
        }
        first
    }
}

/// A call without an answer never ends, unless another client read its write.
fn operation(call: &Call, first_seen: &HashMap<u64, Observation>) -> Operation<Register> {
    let seen = match call.step {
        Step::Put(number) => first_seen.get(&number),
        Step::Delete | Step::Check => None,
    };
    let (outcome, return_time) = match (call.outcome, seen) {
        (Outcome::Unknown, Some(seen)) => (Outcome::Done(seen.revision), seen.at_ns),
        (Outcome::Unknown, None) => (Outcome::Unknown, i64::MAX),
        (outcome, _) => (outcome, call.returned_ns),
    };
    let op = Some((call.condition, call.step, outcome));
    Operation { client_id: Some(call.client), call_time: call.called_ns, return_time, op, metadata: None }
}

/// Follows all answered calls.
fn end() -> Operation<Register> {
    Operation { client_id: None, call_time: i64::MAX - 1, return_time: i64::MAX, op: None, metadata: None }
}

fn draw_history(key: usize, operations: &[Operation<Register>]) -> PathBuf {
    let path = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(format!("history-of-record-{key}.html"));
    let (_, info) = porcupine_rs::check_operations_info_timeout(operations, CHECK_TIMEOUT);
    porcupine_rs::visualize_path::<Register>(&info, &path).unwrap();
    path
}

/// One record, with the revision at which it was last changed or checked.
#[derive(Debug, Clone)]
struct Register;

impl Model for Register {
    /// `None` after the end.
    type State = Option<(Content, u64)>;
    /// `None` is the end.
    type Op = Option<(Condition, Step, Outcome)>;
    type Metadata = ();

    fn init() -> Self::State {
        Some((None, 0))
    }

    fn step(state: &Self::State, op: &Self::Op) -> (bool, Self::State) {
        let (Some((content, revision)), Some((condition, step, outcome))) = (*state, *op) else { return (true, None) };
        let holds = condition == Condition::Anything || condition == Condition::Is(content);
        let next = match step {
            Step::Put(number) => Some(number),
            Step::Delete => None,
            Step::Check => content,
        };
        match outcome {
            Outcome::Done(at) => (holds && at > revision, Some((next, at))),
            Outcome::Refused => (!holds, *state),
            // A change without an effect waits for the end. If it could be anywhere, the search would try every subset of them.
            Outcome::Unknown => (holds && next != content, Some((next, revision))),
        }
    }
}

/// A call on record 0 from one moment to another.
#[cfg(test)]
fn call(from: i64, to: i64, condition: Condition, step: Step, outcome: Outcome) -> Call {
    Call { client: 0, key: 0, condition, step, outcome, called_ns: from, returned_ns: to }
}

#[test]
fn ordered_history_with_unknown_outcomes_is_linearizable() {
    use Outcome::{Done, Refused, Unknown};
    let calls = vec![
        call(0, 10, Condition::Is(None), Step::Put(1), Done(5)),
        call(11, 20, Condition::Is(Some(1)), Step::Put(2), Unknown),
        call(30, 40, Condition::Is(Some(1)), Step::Check, Done(6)),
        call(50, 60, Condition::Is(Some(1)), Step::Delete, Refused),
        call(70, 80, Condition::Is(Some(2)), Step::Delete, Done(9)),
        call(90, 95, Condition::Is(None), Step::Put(3), Unknown),
    ];
    History { calls, observations: Vec::new() }.assert_linearizable(0);
}

#[test]
#[should_panic(expected = "no order of the 3 calls")]
fn two_winners_on_one_content_are_found() {
    let calls = vec![
        call(0, 10, Condition::Is(None), Step::Put(1), Outcome::Done(5)),
        call(11, 20, Condition::Is(Some(1)), Step::Put(2), Outcome::Done(6)),
        call(12, 22, Condition::Is(Some(1)), Step::Put(3), Outcome::Done(7)),
    ];
    History { calls, observations: Vec::new() }.assert_linearizable(0);
}

#[test]
#[should_panic(expected = "no order of the 2 calls")]
fn refusal_of_a_committed_change_is_found() {
    let calls = vec![
        call(0, 10, Condition::Is(None), Step::Put(1), Outcome::Refused),
        call(11, 20, Condition::Is(Some(1)), Step::Delete, Outcome::Done(6)),
    ];
    History { calls, observations: Vec::new() }.assert_linearizable(0);
}

#[test]
#[should_panic(expected = "was committed at two revisions")]
fn write_that_was_committed_twice_is_found() {
    let calls = vec![call(0, 10, Condition::Anything, Step::Put(1), Outcome::Unknown)];
    let observations = [5, 7].map(|revision| Observation { number: 1, revision, at_ns: 20 }).to_vec();
    History { calls, observations }.assert_linearizable(0);
}
