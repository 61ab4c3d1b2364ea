//! A coarse index for Matroska files that have none.

use serde::{Deserialize, Serialize};

/// ffmpeg seeks slightly before its target.
const MARGIN_SECONDS: f64 = 0.5;

/// The places at which ffmpeg can begin to read a file, after its header.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct EntryPoints {
    pub header_bytes: u64,
    /// The times of keyframes on the container's clock, with the positions of their clusters.
    pub clusters: Vec<(f64, u64)>,
}

impl EntryPoints {
    /// The protocols that [`Self::address`] needs. The demuxer of Matroska opens no addresses itself.
    pub const PROTOCOLS: &str = "concat,subfile,http,tcp";

    /// ffmpeg's address of the source without the clusters that a seek to this time does not need.
    pub fn address(&self, url: &str, seek_seconds: f64) -> Option<String> {
        let (_, start) = self.clusters.iter().rfind(|(seconds, _)| seconds + MARGIN_SECONDS <= seek_seconds)?;
        Some(format!("concat:subfile,,start,0,end,{},,:{url}|subfile,,start,{start},end,0,,:{url}", self.header_bytes))
    }
}
