//! Generates load with wrk, a widely used benchmark tool: <https://github.com/wg/wrk>.

use std::{path::Path, process::Command, time::Duration};

use anyhow::{Context as _, ensure};

use crate::harness::{Bench, Load, Sample};

const SCRIPT: &str = include_str!("wrk.lua");
/// The number of cores of the test machine, which also runs the servers.
const THREADS: u32 = 2;
/// Upper limit for the length of a response's headers.
const HEAD_BYTES_MAX: u64 = 1024;

/// The requests that wrk sends.
#[derive(Debug, Clone)]
pub(crate) struct Wrk {
    /// The URL up to the number: `http://host:port/path/`.
    pub(crate) prefix: String,
    /// The range of the random numbers: below `count`, in steps of `step`.
    pub(crate) count: u32,
    pub(crate) step: u32,
    pub(crate) connections: u32,
    /// The expected length of a response.
    pub(crate) response_bytes: u64,
}

impl Wrk {
    /// Requests whole contents with numbers below `count`.
    pub(crate) fn whole(prefix: String, count: u32, connections: u32, response_bytes: u64) -> Self {
        Self { prefix, count, step: 1, connections, response_bytes }
    }

    /// Creates the load generator.
    pub(crate) fn load(self, bench: &Bench) -> anyhow::Result<Load<'static>> {
        let script = bench.scratch().join("wrk.lua");
        std::fs::write(&script, SCRIPT)?;
        Ok(Box::new(move |duration| self.run(&script, duration)))
    }

    fn run(&self, script: &Path, duration: Duration) -> anyhow::Result<Sample> {
        let output = Command::new("wrk")
            .args(["--threads", &THREADS.min(self.connections).to_string()])
            .args(["--connections", &self.connections.to_string()])
            .args(["--duration", &format!("{}s", duration.as_secs())])
            .args(["--timeout", "10s", "--script"])
            .arg(script)
            .arg(&self.prefix)
            .arg("--")
            .args([self.count.to_string(), self.step.to_string()])
            .output()
            .context("cannot run wrk: scripts/install.sh bench")?;
        let text = String::from_utf8_lossy(&output.stdout);
        let line = text.lines().find_map(|line| line.strip_prefix("RESULT "));
        let line = line.with_context(|| format!("{text}{}", String::from_utf8_lossy(&output.stderr)))?;
        let fields: Result<Vec<u64>, _> = line.split_whitespace().map(str::parse).collect();
        let &[requests, bytes, micros, errors] = fields?.as_slice() else {
            anyhow::bail!("unexpected output of wrk: {line}")
        };
        ensure!(errors == 0, "{errors} of {requests} requests to {} failed: {text}", self.prefix);
        // Requests that are cut off at the end are not counted, but their bytes are.
        let bytes_min = requests * self.response_bytes;
        let bytes_max = (requests + u64::from(self.connections)) * (self.response_bytes + HEAD_BYTES_MAX);
        ensure!((bytes_min..=bytes_max).contains(&bytes), "{requests} responses of {} had {bytes} bytes", self.prefix);
        Ok(Sample { requests, seconds: Duration::from_micros(micros).as_secs_f64() })
    }
}
