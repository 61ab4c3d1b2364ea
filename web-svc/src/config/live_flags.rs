//! The flags for live streams.

use std::{
    net::{AddrParseError, SocketAddr},
    time::Duration,
};

use url::Url;

use super::{IfSet, TlsArgsError};
use crate::{ingest::live::Settings, library::streams::Ports};

const RTMPS_PORT: u16 = 1936;
/// The video of a broadcast has to stay below the limit of 12 hours for all videos.
const MINUTES_MAX: u32 = 715;

/// The flags for live streams.
#[derive(Debug, Clone, clap::Args)]
pub struct LiveArgs {
    /// Address on which encoders such as OBS send live streams by RTMP, such as `0.0.0.0:1935` [default: off]
    #[arg(long, env = "TRITON_RTMP_LISTEN", value_name = "ADDR", default_value = "", hide_default_value = true,
          value_parser = address)]
    rtmp_listen: IfSet<SocketAddr>,
    /// Address for RTMPS, which uses the certificate of HTTPS [default: with a certificate, that of --rtmp-listen with
    /// port 1936]
    #[arg(long, env = "TRITON_RTMPS_LISTEN", value_name = "ADDR", default_value = "", hide_default_value = true,
          value_parser = address)]
    rtmps_listen: IfSet<SocketAddr>,
    /// The name that encoders use for this service, as behind a load balancer. A port replaces that of --rtmp-listen,
    /// or else that of --rtmps-listen [default: the name of the page]
    #[arg(long, env = "TRITON_RTMP_HOST", value_name = "HOST[:PORT]", default_value = "", hide_default_value = true,
          value_parser = public_host)]
    rtmp_host: IfSet<PublicHost>,
    /// Broadcasts that this web service receives and encodes at once [default: one for each core, and at least 2]
    #[arg(long, env = "TRITON_BROADCASTS_MAX", value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    broadcasts_max: Option<u16>,
    /// The highest bit rate of a broadcast, in bits per second
    #[arg(long, env = "TRITON_BROADCAST_BITRATE_MAX", default_value_t = 20_000_000, value_name = "BITS",
          value_parser = clap::value_parser!(u64).range(1..=1_000_000_000))]
    broadcast_bitrate_max: u64,
    /// The longest broadcast, in minutes; at most 715
    #[arg(long, env = "TRITON_BROADCAST_MINUTES_MAX", default_value_t = MINUTES_MAX, value_name = "MINUTES",
          value_parser = clap::value_parser!(u32).range(1..=i64::from(MINUTES_MAX)))]
    broadcast_minutes_max: u32,
}

/// The addresses for encoders.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RtmpAddresses {
    pub(crate) plain: Option<SocketAddr>,
    pub(crate) encrypted: Option<SocketAddr>,
}

#[derive(Debug, Clone)]
struct PublicHost {
    /// An IPv6 address has brackets.
    name: String,
    port: Option<u16>,
}

impl LiveArgs {
    pub(super) fn addresses(&self, has_certificate: bool) -> Result<RtmpAddresses, TlsArgsError> {
        if self.rtmps_listen.is_some() && !has_certificate {
            return Err(TlsArgsError::RtmpsWithoutSource);
        }
        let beside = |plain: SocketAddr| SocketAddr::new(plain.ip(), if plain.port() == 0 { 0 } else { RTMPS_PORT });
        let encrypted = self.rtmps_listen.or(self.rtmp_listen.filter(|_| has_certificate).map(beside));
        Ok(RtmpAddresses { plain: self.rtmp_listen, encrypted })
    }

    /// The ports of a service that listens on `bound`.
    pub fn ports(&self, bound: RtmpAddresses) -> Ports {
        let [mut rtmp, mut rtmps] =
            [bound.plain, bound.encrypted].map(|address| address.as_ref().map(SocketAddr::port));
        let published = self.rtmp_host.as_ref().and_then(|host| host.port);
        if let Some(port) = rtmp.as_mut().or(rtmps.as_mut()) {
            *port = published.unwrap_or(*port);
        }
        Ports { rtmp, rtmps, host: self.rtmp_host.clone().map(|host| host.name) }
    }

    pub(crate) fn settings(&self, keeps_frames: bool) -> Settings {
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        Settings {
            broadcasts_max: self.broadcasts_max.map_or(cores.max(2), usize::from),
            bitrate_bps_max: self.broadcast_bitrate_max,
            duration_max: Duration::from_mins(self.broadcast_minutes_max.into()),
            keeps_frames,
        }
    }
}

fn address(text: &str) -> Result<Option<SocketAddr>, AddrParseError> {
    if matches!(text, "" | "off") { Ok(None) } else { text.parse().map(Some) }
}

fn public_host(text: &str) -> Result<Option<PublicHost>, &'static str> {
    if text.is_empty() {
        return Ok(None);
    }
    let url = Url::parse(&format!("rtmp://{text}")).ok().filter(|_| !text.contains(['/', '@', '?', '#']));
    let host = url.and_then(|url| Some(PublicHost { name: url.host_str()?.to_owned(), port: url.port() }));
    host.map(Some).ok_or("write only a name or an address, and a port if needed, such as live.example.com:1935")
}
