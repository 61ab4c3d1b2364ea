//! The size and the version of etcd's members, and the warnings about them. Pure.

use super::EtcdMembers;

/// From this share of the quota on, an operator has to act.
const WARNING_PERCENT: u64 = 80;
/// From this share on, space matters more than the history of other programs.
const ALMOST_FULL_PERCENT: u64 = 70;
/// These versions can lose or corrupt data after a crash.
const UNSAFE_VERSIONS: [&str; 3] = ["3.5.0", "3.5.1", "3.5.2"];

/// The space of one member.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct EtcdSpace {
    /// The size of its database. The quota applies to this size, which only a defragmentation reduces.
    pub file_bytes: u64,
    /// The part of the file that records and history take.
    pub used_bytes: u64,
    pub quota_bytes: u64,
}

impl EtcdSpace {
    /// The share of the quota that the file takes.
    pub fn percent(self) -> u64 {
        self.file_bytes.saturating_mul(100) / self.quota_bytes.max(1)
    }

    /// Ignores the free space in the file, which etcd uses again.
    pub(super) fn is_almost_full(self) -> bool {
        self.used_bytes >= self.quota_bytes / 100 * ALMOST_FULL_PERCENT
    }
}

/// The facts about etcd that an operator may have to act on.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct EtcdCondition {
    /// The space of the member that is closest to its quota; `None` until a member has answered.
    pub space: Option<EtcdSpace>,
    /// The version of a member that can corrupt data.
    pub unsafe_version: Option<String>,
    /// True if neither the leader nor etcd itself seems to compact the history.
    pub lacks_compaction: bool,
    pub members: EtcdMembers,
}

impl EtcdCondition {
    pub(super) fn of(members: &[MemberReport]) -> Self {
        let mut versions = members.iter().map(|member| &member.version);
        Self {
            space: members.iter().map(|member| member.space).max_by_key(|space| (space.percent(), space.file_bytes)),
            unsafe_version: versions.find(|version| UNSAFE_VERSIONS.contains(&version.as_str())).cloned(),
            ..Self::default()
        }
    }

    /// Says what to do if etcd is close to its quota.
    pub fn space_warning(&self) -> Option<String> {
        let space = self.space.filter(|space| space.percent() >= WARNING_PERCENT)?;
        let (quota, free) = (space.quota_bytes >> 20, space.file_bytes.saturating_sub(space.used_bytes) >> 20);
        Some(format!(
            "etcd uses {} % of its quota of {quota} MiB. When it is full, nothing can be changed or deleted. \
             `etcdctl defrag` frees {free} MiB now. If that is too little, raise --quota-backend-bytes. \
             docs/run/etcd.md has the steps.",
            space.percent()
        ))
    }

    /// Says what to do if a member can corrupt data.
    pub fn version_warning(&self) -> Option<String> {
        let version = self.unsafe_version.as_ref()?;
        Some(format!("etcd {version} can corrupt its data in a crash. Update every member to 3.5.18 or newer."))
    }

    /// All warnings.
    pub fn warnings(&self) -> impl Iterator<Item = String> + use<> {
        self.space_warning().into_iter().chain(self.version_warning()).chain(self.members.warning())
    }
}

/// The answer of one member.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct MemberReport {
    pub(super) space: EtcdSpace,
    pub(super) version: String,
    /// The number of other members to which it is connected, if it tells.
    pub(super) active_peers: Option<usize>,
}

impl MemberReport {
    /// Reads the text of a member's `/metrics`; `None` if something is missing.
    pub(super) fn from_metrics(text: &str) -> Option<Self> {
        let after = |start: &str| text.lines().find_map(|line| line.strip_prefix(start));
        #[expect(clippy::cast_possible_truncation, reason = "the cast saturates, and the values are whole numbers")]
        let number = |start| after(start)?.parse::<f64>().ok().map(|number| number as i64);
        let space = EtcdSpace {
            file_bytes: number("etcd_mvcc_db_total_size_in_bytes ")?.try_into().ok()?,
            used_bytes: number("etcd_mvcc_db_total_size_in_use_in_bytes ")?.try_into().ok()?,
            // A negative quota turns the limit off.
            quota_bytes: number("etcd_server_quota_backend_bytes ").filter(|n| *n != 0)?.try_into().unwrap_or(u64::MAX),
        };
        let (version, _) = after("etcd_server_version{server_version=\"")?.split_once('"')?;
        let peers: Vec<&str> = text.lines().filter(|line| line.starts_with("etcd_network_active_peers{")).collect();
        let active_peers = (!peers.is_empty()).then(|| peers.iter().filter(|line| line.ends_with(" 1")).count());
        Some(Self { space, version: version.to_owned(), active_peers })
    }
}

#[cfg(test)]
mod tests {
    use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};

    use super::*;

    fn metrics(file: &str, quota: &str, version: &str) -> String {
        format!(
            "# TYPE etcd_mvcc_db_total_size_in_bytes gauge\netcd_mvcc_db_total_size_in_bytes {file}\n\
             etcd_mvcc_db_total_size_in_use_in_bytes 16384\netcd_server_quota_backend_bytes {quota}\n\
             etcd_server_version{{server_version=\"{version}\"}} 1\n"
        )
    }

    fn warnings(members: &[(&str, &str, &str)]) -> Vec<String> {
        let texts = members.iter().map(|(file, quota, version)| metrics(file, quota, version));
        let members: Vec<_> = texts.map(|text| MemberReport::from_metrics(&text).unwrap()).collect();
        EtcdCondition::of(&members).warnings().collect()
    }

    #[test]
    fn the_worst_member_decides() {
        assert!(warnings(&[("7.99e+08", "1e+09", "3.5.21"), ("9e+09", "-1", "3.4.23")]).is_empty());
        let found = warnings(&[("9e+08", "2.147483648e+09", "3.5.2"), ("8e+08", "1e+09", "3.5.16")]);
        assert!(found[0].starts_with("etcd uses 80 % of its quota of 953 MiB") && found[0].contains("frees 762 MiB"));
        assert!(found[1].starts_with("etcd 3.5.2 can corrupt"));
    }

    #[test]
    fn no_text_causes_a_panic() {
        let values = ["0", "-1", "1", "NaN", "+Inf", "-Inf", "1e300", "1e-9", "", "\"", "é", "\n"];
        let mut random = StdRng::seed_from_u64(1);
        for _ in 0..2000 {
            let [file, quota, version] = [(); 3].map(|()| values[random.random_range(0..values.len())]);
            let text: String = metrics(file, quota, version).chars().take(random.random_range(0..400)).collect();
            EtcdCondition::of(MemberReport::from_metrics(&text).as_slice()).warnings().for_each(drop);
        }
    }
}
