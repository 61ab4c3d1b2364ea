//! The figures that a case returns.

use crate::{harness::Comparison, spread::Spread};

/// The measured value for a goal.
#[derive(Debug, Clone)]
pub(crate) struct Finding {
    /// The id of the goal.
    pub(crate) goal: &'static str,
    pub(crate) value: Spread,
}

/// The results of the cases.
#[derive(Debug, Default)]
pub(crate) struct Outcome {
    pub(crate) comparisons: Vec<Comparison>,
    pub(crate) findings: Vec<Finding>,
}

impl Outcome {
    /// The result of a comparison in which the goal refers to `side`.
    pub(crate) fn of(goal: &'static str, comparison: Comparison, side: &str) -> Self {
        let value = comparison.ratio(side);
        Self { comparisons: vec![comparison], findings: vec![Finding { goal, value }] }
    }

    pub(crate) fn extend(&mut self, more: Self) {
        self.comparisons.extend(more.comparisons);
        self.findings.extend(more.findings);
    }
}
