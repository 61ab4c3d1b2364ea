//! The flags for large audiences.

use std::time::Duration;

use rustix::process::{Resource, getrlimit};
use triton_http::{PublicUrl, process_memory, server::open_connections::ConnectionLimits};

use super::{IfSet, public_url};

/// A connection takes about a quarter of this, so caches and ffmpeg keep most of the memory.
const MEMORY_PER_CONNECTION_BYTES: u64 = 128 * 1024;

/// The flags for large audiences.
#[derive(Debug, Clone, clap::Args)]
pub(crate) struct AudienceArgs {
    /// The address of a cache or a CDN from which players load segments, such as `https://media.example.com`
    #[arg(long, env = "TRITON_MEDIA_URL", value_name = "URL", default_value = "", hide_default_value = true,
          value_parser = public_url)]
    pub(crate) media_url: IfSet<PublicUrl>,
    /// The most open HTTP connections. Idle ones give way to new ones [default: 8,192 for each GiB of memory, from 8,192 to
    /// 65,536, and within the limit on open files]
    #[arg(long, env = "TRITON_CONNECTIONS_MAX", value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    connections_max: Option<u32>,
    /// The most connections from one address, except trusted proxies and this machine [default: three quarters of
    /// --connections-max]
    #[arg(long, env = "TRITON_CLIENT_CONNECTIONS_MAX", value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    client_connections_max: Option<u32>,
    /// New viewers have to wait while the requests of a crowd wait longer than this for a processor, in milliseconds; 0 for never
    #[arg(long, env = "TRITON_OVERLOAD_DELAY_MS", default_value_t = 100, value_name = "MS")]
    overload_delay_ms: u16,
}

impl AudienceArgs {
    pub(crate) fn connection_limits(&self) -> ConnectionLimits {
        let default = default_connections(process_memory::limit_bytes(), getrlimit(Resource::Nofile).maximum);
        let total = self.connections_max.map_or(default, |count| count as usize);
        let per_client = self.client_connections_max.map_or(total - total / 4, |count| count as usize);
        ConnectionLimits { total, per_client }
    }

    pub(crate) fn overload_delay(&self) -> Option<Duration> {
        (self.overload_delay_ms > 0).then(|| Duration::from_millis(self.overload_delay_ms.into()))
    }
}

/// A quarter of the files stays for the database, the storage, and connections beyond the limit.
pub fn default_connections(memory_bytes: u64, files_max: Option<u64>) -> usize {
    let by_memory = (memory_bytes / MEMORY_PER_CONNECTION_BYTES).clamp(8192, 65_536);
    let count = files_max.map_or(by_memory, |files| by_memory.min(files - files / 4));
    usize::try_from(count).unwrap_or(usize::MAX)
}
