//! Measures the time of a run without the time that it has waited for a busy machine.
//!
//! ffmpeg has a low priority, so other programs can keep it from running for any time. That says nothing about its file.

use std::{
    collections::HashMap,
    fs,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use tokio::time::Instant;

/// The unit of processor times in `/proc`.
const CLOCK_TICK: Duration = Duration::from_millis(10);

/// Processes that wait for each other, such as both ends of a pipe. If one of them is starved, all of them are.
#[derive(Debug, Clone, Default)]
pub(crate) struct Partners(Arc<Mutex<Vec<u32>>>);

impl Partners {
    fn pids(&self) -> MutexGuard<'_, Vec<u32>> {
        // The list is consistent between any two statements, so a panic elsewhere does not damage it.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Counts the processor time of a run while it wants to work, and the real time while it sleeps. So the time passes
/// for an endless loop and for a deadlock, but not for a run that gets no processor.
pub(super) struct RunClock {
    pid: u32,
    partners: Partners,
    elapsed: Duration,
    sampled_at: Instant,
    processor_times: HashMap<u32, Duration>,
}

impl RunClock {
    pub(super) fn start(pid: u32, partners: &Partners) -> Self {
        partners.pids().push(pid);
        let (partners, sampled_at) = (partners.clone(), Instant::now());
        Self { pid, partners, elapsed: Duration::ZERO, sampled_at, processor_times: HashMap::new() }
    }

    /// The time at the last call of [`Self::advance`].
    pub(super) fn elapsed(&self) -> Duration {
        self.elapsed
    }

    /// Leaves out the time since the last call.
    pub(super) fn skip(&mut self) {
        self.sampled_at = Instant::now();
    }

    /// Adds the time since the last call. Without a readable `/proc`, that is the real time.
    pub(super) async fn advance(&mut self) {
        let pids = self.partners.pids().clone();
        // Reading blocks while a process is in the middle of `exec`.
        let samples = tokio::task::spawn_blocking(move || pids.into_iter().filter_map(Sample::of).collect::<Vec<_>>());
        let samples = samples.await.unwrap_or_default();
        let real_time = std::mem::replace(&mut self.sampled_at, Instant::now()).elapsed();
        let mut used = Duration::ZERO;
        for sample in &samples {
            let before = self.processor_times.insert(sample.pid, sample.processor_time);
            used += sample.processor_time.saturating_sub(before.unwrap_or_default());
        }
        self.elapsed += if samples.iter().any(|sample| sample.wants_to_work) { used.min(real_time) } else { real_time };
    }
}

impl Drop for RunClock {
    fn drop(&mut self) {
        self.partners.pids().retain(|pid| *pid != self.pid);
    }
}

struct Sample {
    pid: u32,
    /// The sum of all threads.
    processor_time: Duration,
    /// True if a thread runs, or waits for a processor or the disk.
    wants_to_work: bool,
}

impl Sample {
    fn of(pid: u32) -> Option<Self> {
        let (_, processor_time) = parse_stat(&fs::read(format!("/proc/{pid}/stat")).ok()?)?;
        let threads = fs::read_dir(format!("/proc/{pid}/task")).ok()?.flatten();
        let mut states = threads.filter_map(|thread| parse_stat(&fs::read(thread.path().join("stat")).ok()?));
        Some(Self { pid, processor_time, wants_to_work: states.any(|(state, _)| matches!(state, 'R' | 'D')) })
    }
}

/// Returns the state, and the sum of `utime` and `stime`: the fields 3, 14 and 15 of `proc_pid_stat(5)`.
fn parse_stat(stat: &[u8]) -> Option<(char, Duration)> {
    // A program can choose its name, which is the second field and may contain any bytes.
    let after_name = stat.rsplit(|byte| *byte == b')').next()?;
    let mut fields = str::from_utf8(after_name).ok()?.split_whitespace();
    let state = fields.next()?.chars().next()?;
    let (user, system) = (fields.nth(10)?.parse().ok()?, fields.next()?.parse().ok()?);
    Some((state, CLOCK_TICK.saturating_mul(u32::saturating_add(user, system))))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn name_of_a_program_cannot_fake_its_state() {
        let stat = b"7 (a) R \xff 1) S 1 7 7 0 -1 4194304 90 0 0 0 120 35 9 9 39 19 4 0 100\n";
        assert_eq!(parse_stat(stat), Some(('S', Duration::from_millis(1550))));
    }
}
