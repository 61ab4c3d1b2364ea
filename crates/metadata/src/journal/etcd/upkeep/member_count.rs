//! Counts the members of etcd, and warns if the next failure would stop all changes. Pure.

use super::condition::MemberReport;

/// The members of etcd, as one process sees them.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct EtcdMembers {
    /// The number of members that vote.
    pub total: usize,
    /// The number of those that take part now.
    pub answering: usize,
    /// The addresses in `--metadata` that do not answer.
    pub silent: Vec<String>,
}

impl EtcdMembers {
    /// `--metadata` may name only some members, or a former one. So the view of the members themselves comes first.
    pub(super) fn of(total: usize, reports: &[MemberReport], silent: Vec<String>) -> Self {
        let connected = reports.iter().filter_map(|report| report.active_peers).max().map(|peers| peers + 1);
        let answering = connected.unwrap_or(total.saturating_sub(silent.len())).min(total);
        Self { total, answering, silent }
    }

    /// Says what to do if a member is missing.
    pub fn warning(&self) -> Option<String> {
        let Self { total, answering, silent } = self;
        let silent = silent.join(", ");
        let text = if answering < total {
            let names = if silent.is_empty() { String::new() } else { format!(", but not {silent}") };
            format!(
                "{answering} of the {total} members of etcd answer{names}. Nothing can be changed with fewer than {}. \
                 Bring the missing ones back, or replace them.",
                total / 2 + 1
            )
        } else if !silent.is_empty() {
            format!("etcd does not answer at {silent}. If you have replaced that member, correct --metadata.")
        } else if *total == 2 {
            "etcd has two members, so nothing can be changed if either fails. Add a third one.".to_owned()
        } else {
            return None;
        };
        Some(format!("{text} docs/run/etcd.md has the steps."))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::journal::EtcdSpace;

    fn warning(total: usize, active_peers: Option<usize>, silent: &[&str]) -> String {
        let space = EtcdSpace { file_bytes: 0, used_bytes: 0, quota_bytes: 1 };
        let reports = [MemberReport { space, version: String::new(), active_peers }];
        let silent = silent.iter().map(ToString::to_string).collect();
        EtcdMembers::of(total, &reports, silent).warning().unwrap_or_default()
    }

    #[test]
    fn complete_cluster_causes_no_warning() {
        assert_eq!([warning(1, None, &[]), warning(3, Some(2), &[]), warning(3, None, &[])], ["", "", ""]);
    }

    #[test]
    fn missing_member_is_counted_even_if_no_flag_names_it() {
        assert!(warning(3, Some(1), &[]).starts_with("2 of the 3 members of etcd answer."));
        assert!(warning(3, None, &["c:2379"]).starts_with("2 of the 3 members of etcd answer, but not c:2379."));
    }

    #[test]
    fn each_unfinished_step_of_a_replacement_causes_a_warning() {
        assert!(warning(2, Some(1), &[]).contains("Add a third one"));
        assert!(warning(3, Some(2), &["c:2379"]).contains("correct --metadata"));
    }
}
