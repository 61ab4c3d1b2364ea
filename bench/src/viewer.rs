//! A viewer in Chromium on a shaped line. `bench/browser/watch.mjs` watches and counts.

use std::{
    fmt,
    io::{BufRead as _, BufReader, Write as _},
    process::{Child, ChildStdout, Command, Stdio},
};

use anyhow::{Context as _, ensure};
use serde::{Deserialize, Serialize};

const SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/browser/watch.mjs");

/// Our page, or another project's player with its default settings.
#[derive(Debug, Clone, Copy, Serialize)]
pub(crate) enum Player {
    #[serde(rename = "ours")]
    Ours,
    #[serde(rename = "hls.js")]
    HlsJs,
    #[serde(rename = "dash.js")]
    DashJs,
}

/// The connection between the browser and the server.
#[derive(Debug, Clone, Copy, Serialize)]
#[serde(untagged)]
pub(crate) enum Line {
    /// The latency is that of a round trip.
    Steady { kbps: u32, latency_ms: u32 },
    /// A generated mobile connection, which begins well and then drops.
    Trace { seed: u32 },
}

/// The actions of a viewer.
#[derive(Debug, Clone, Copy, Serialize)]
pub(crate) struct Viewing {
    /// Without it, nothing limits the connection.
    pub(crate) line: Option<Line>,
    /// The time to watch after the first picture.
    pub(crate) seconds: u32,
    /// The positions to jump to afterwards.
    pub(crate) jumps_s: &'static [u32],
    /// The page's processor is this many times slower.
    pub(crate) slowdown: u32,
}

/// The figures of one viewing.
#[derive(Debug, Clone, Deserialize)]
pub(crate) struct Seen {
    /// The time from the navigation until the picture moves.
    pub(crate) start_s: f64,
    /// The same from the request of the manifest. Only this one compares different players fairly.
    pub(crate) start_from_manifest_s: f64,
    pub(crate) requests_before_media: u32,
    /// The time for which the picture stood still after the start, without the jumps.
    pub(crate) waited_s: f64,
    pub(crate) stops: u32,
    pub(crate) mean_height: f64,
    /// `None` if the viewing was shorter.
    pub(crate) height_after_10_s: Option<u32>,
    /// The time after each jump until the picture moves.
    pub(crate) jumps_s: Vec<f64>,
}

impl fmt::Display for Seen {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "start after {:.2} s ({:.2} s from the manifest), ", self.start_s, self.start_from_manifest_s)?;
        write!(f, "waited {:.1} s in {} stops, {:.0} lines, ", self.waited_s, self.stops, self.mean_height)?;
        write!(f, "jumps {:.2?} s", self.jumps_s)
    }
}

/// A browser with an empty cache that waits for an address. If it is dropped, its input closes and the script ends.
#[derive(Debug)]
pub(crate) struct Viewer {
    script: Child,
    output: BufReader<ChildStdout>,
}

impl Viewer {
    /// Returns when the browser is ready, so that its launch is no part of a measurement.
    pub(crate) fn launch(player: Player, viewing: Viewing) -> anyhow::Result<Self> {
        let mut options = serde_json::to_value(viewing)?;
        options["player"] = serde_json::to_value(player)?;
        options["standby"] = true.into();
        let mut node = Command::new("node");
        node.arg(SCRIPT).arg(options.to_string()).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut script = node.spawn().context("cannot run node")?;
        let output = BufReader::new(script.stdout.take().context("the browser's script has no output")?);
        let mut viewer = Self { script, output };
        ensure!(viewer.read_line()?.trim() == "ready", "the browser did not start");
        Ok(viewer)
    }

    /// Opens one of our pages, or a manifest in another player. Returns when the viewing is over.
    pub(crate) fn watch(mut self, address: &str) -> anyhow::Result<Seen> {
        let input = self.script.stdin.as_mut().context("the browser's script has no input")?;
        writeln!(input, "{address}").context("cannot send the address to the browser's script")?;
        let answer = self.read_line()?;
        let status = self.script.wait()?;
        ensure!(status.success(), "the browser's script ended with {status}");
        serde_json::from_str(&answer).with_context(|| format!("the browser's script printed {answer:?}"))
    }

    fn read_line(&mut self) -> anyhow::Result<String> {
        let mut line = String::new();
        self.output.read_line(&mut line).context("cannot read from the browser's script")?;
        Ok(line)
    }
}
