//! Reads the resource usage of processes from /proc. See proc(5).

use std::{fs, time::Duration};

use anyhow::Context as _;

/// On Linux, the kernel always reports processor time in hundredths of a second.
const TICKS_PER_SECOND: u64 = 100;

/// Processor time of a process and of all its running descendants.
pub(crate) fn cpu_time(pid: u32) -> anyhow::Result<Duration> {
    let ticks: u64 = process_tree(pid)?.iter().filter_map(|stat| Some(stat.number(13)? + stat.number(14)?)).sum();
    Ok(Duration::from_millis(ticks * 1000 / TICKS_PER_SECOND))
}

/// Processor time of a process without its children.
pub(crate) fn own_cpu_time(pid: u32) -> anyhow::Result<Duration> {
    let stat = Stat::read(pid).with_context(|| format!("cannot read /proc/{pid}/stat"))?;
    let ticks = stat.number(13).unwrap_or(0) + stat.number(14).unwrap_or(0);
    Ok(Duration::from_millis(ticks * 1000 / TICKS_PER_SECOND))
}

/// Processor time of the ended children of a process.
pub(crate) fn ended_children_cpu_time(pid: u32) -> anyhow::Result<Duration> {
    let stat = Stat::read(pid).with_context(|| format!("cannot read /proc/{pid}/stat"))?;
    let ticks = stat.number(15).unwrap_or(0) + stat.number(16).unwrap_or(0);
    Ok(Duration::from_millis(ticks * 1000 / TICKS_PER_SECOND))
}

/// Current resident memory of a process and all its running descendants, in bytes.
pub(crate) fn resident_bytes(pid: u32) -> anyhow::Result<u64> {
    Ok(process_tree(pid)?.iter().filter_map(|stat| status_bytes(stat.pid, "VmRSS:")).sum())
}

/// Current resident memory of a process without its children, in bytes.
pub(crate) fn own_resident_bytes(pid: u32) -> anyhow::Result<u64> {
    status_bytes(pid, "VmRSS:").with_context(|| format!("the memory of process {pid}"))
}

/// Peak resident memory of a process without its children, in bytes.
pub(crate) fn peak_resident_bytes(pid: u32) -> anyhow::Result<u64> {
    status_bytes(pid, "VmHWM:").with_context(|| format!("the memory of process {pid}"))
}

/// Peak resident memory of each running descendant of a process, in bytes.
pub(crate) fn descendant_peak_bytes(pid: u32) -> anyhow::Result<Vec<u64>> {
    let descendants = process_tree(pid)?.into_iter().filter(|stat| stat.pid != pid);
    Ok(descendants.filter_map(|stat| status_bytes(stat.pid, "VmHWM:")).collect())
}

fn status_bytes(pid: u32, field: &str) -> Option<u64> {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let kib: u64 = status.lines().find(|line| line.starts_with(field))?.split_whitespace().nth(1)?.parse().ok()?;
    Some(kib * 1024)
}

/// The fields of a `/proc/PID/stat`.
struct Stat {
    pid: u32,
    after_name: Vec<u64>,
}

impl Stat {
    fn read(pid: u32) -> Option<Self> {
        let text = fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
        // The name may contain spaces and parentheses. The state after it is a letter.
        let after = text.rsplit_once(')')?.1.split_whitespace();
        Some(Self { pid, after_name: after.map(|field| field.parse().unwrap_or(0)).collect() })
    }

    /// The field with this index. It counts from 0, so it is one less than in proc(5). The first two fields are the pid
    /// and the name.
    fn number(&self, index: usize) -> Option<u64> {
        self.after_name.get(index.checked_sub(2)?).copied()
    }

    fn parent(&self) -> Option<u32> {
        u32::try_from(self.number(3)?).ok()
    }
}

fn process_tree(pid: u32) -> anyhow::Result<Vec<Stat>> {
    let entries = fs::read_dir("/proc").context("cannot list /proc")?;
    let pids = entries.filter_map(|entry| entry.ok()?.file_name().to_str()?.parse().ok());
    let all: Vec<Stat> = pids.filter_map(Stat::read).collect();
    let mut found = vec![pid];
    // Repeats the search, because a child can be listed before its parent.
    while let Some(more) = all
        .iter()
        .find(|stat| !found.contains(&stat.pid) && stat.parent().is_some_and(|parent| found.contains(&parent)))
    {
        found.push(more.pid);
    }
    Ok(all.into_iter().filter(|stat| found.contains(&stat.pid)).collect())
}
