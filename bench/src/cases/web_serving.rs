//! Compares the web service with nginx, from its hot cache and as a relay for a storage node, and S3 with a node.

use std::{path::Path, process::Command};

use anyhow::{Context as _, ensure};
use bytes::Bytes;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use triton_api::{
    BlobHash, BlobKey, VideoId,
    rest::video::{VideoPatch, Visibility},
};
use triton_ring::{Ring, bucket::Bucket};
use triton_s3::S3Settings;
use triton_testkit::{EtcdCertificates, Program, S3Server, StorageNode, WebService, clips, content, free_port};

use crate::{
    case_outcome::Outcome,
    corpus::Corpus,
    harness::{Bench, Side, compare},
    nginx::Nginx,
    wrk::Wrk,
};

/// Number of requested segments. They are larger than the processor's caches.
const SEGMENTS: u32 = 64;
/// Time limit for the short clip to become ready.
const READY_DEADLINE: std::time::Duration = std::time::Duration::from_secs(120);
const WRITERS: usize = 8;
/// The memory for hot segments. All of them fit into it.
const CACHE_BYTES: u64 = 512 * 1024 * 1024;
const HOT: &str = "web-svc, hot cache";
const RELAY: &str = "web-svc + storage-svc";

pub(super) fn hot_one_mib(bench: &Bench) -> anyhow::Result<Outcome> {
    hot(bench, 1024 * 1024, 16, ["web-hot-sendfile-1m", "web-hot-proxy-cache-1m"])
}

pub(super) fn hot_two_hundred_kib(bench: &Bench) -> anyhow::Result<Outcome> {
    hot(bench, 200 * 1024, 64, ["web-hot-sendfile-200k", "web-hot-proxy-cache-200k"])
}

/// Hot segments of 1 MiB over TLS, with the same certificate and cipher on both sides.
pub(super) fn hot_encrypted(bench: &Bench) -> anyhow::Result<Outcome> {
    let (bytes_each, connections, name) = (1024 * 1024, 16, "web-svc with TLS");
    let (corpus, files) = (Corpus { count: SEGMENTS, bytes_each }, EtcdCertificates::create());
    let (chain, key) = (files.file("127.0.0.1.crt"), files.file("127.0.0.1.key"));
    let [theirs, ours] = [(); 2].map(|()| format!("127.0.0.1:{}", free_port()));
    let nginx = Nginx::with_tls(bench, &corpus.write_files(bench)?, &theirs, [&chain, &key])?;
    let mut fixture = bench.runtime.block_on(Fixture::start(&corpus, CACHE_BYTES))?;
    // With a public URL, the upload would have needed an account.
    fixture.web.process.add_args([
        format!("--public-url=https://{ours}"),
        format!("--tls-cert={}", chain.display()),
        format!("--tls-key={}", key.display()),
    ]);
    bench.runtime.block_on(fixture.web.restart());
    let cipher = cipher_of(&ours)?;
    ensure!(cipher_of(&theirs)? == cipher, "nginx does not choose {cipher}");
    let load = |prefix| Wrk::whole(prefix, SEGMENTS, connections, bytes_each).load(bench);
    let sides = vec![
        Side {
            name: "nginx with TLS",
            pids: vec![nginx.pid()],
            load: load(format!("https://{theirs}/{}", corpus.prefix()))?,
        },
        Side { name, pids: vec![fixture.web.process.pid()], load: load(format!("https://{ours}{}/", fixture.folder))? },
    ];
    let title = format!("Hot segments of 1 MiB, 16 connections, {cipher}");
    Ok(Outcome::of("web-hot-tls-1m", compare(bench, &title, sides)?, name))
}

/// The cipher that a server agrees on with OpenSSL, which wrk uses.
fn cipher_of(address: &str) -> anyhow::Result<String> {
    let output = Command::new("openssl").args(["s_client", "-brief", "-connect", address]).output()?;
    let report = String::from_utf8_lossy(&output.stderr);
    Ok(report.lines().find_map(|line| line.strip_prefix("Ciphersuite: ")).context("no handshake")?.to_owned())
}

/// Segments of a private video, whose addresses contain a grant, and segments of a public one.
pub(super) fn hot_private(bench: &Bench) -> anyhow::Result<Outcome> {
    let (bytes_each, connections, name) = (200 * 1024, 64, "private video");
    let corpus = Corpus { count: SEGMENTS, bytes_each };
    let start = || bench.runtime.block_on(Fixture::start(&corpus, CACHE_BYTES));
    let (public, private) = (start()?, start()?);
    let grant = bench.runtime.block_on(private.make_private())?;
    let load = |prefix| Wrk::whole(prefix, SEGMENTS, connections, bytes_each).load(bench);
    let sides = vec![
        Side { name: "public video", pids: vec![public.web.process.pid()], load: load(public.prefix(""))? },
        Side { name, pids: vec![private.web.process.pid()], load: load(private.prefix(&grant))? },
    ];
    let title = "Hot segments of 200 KiB, 64 connections, with and without a grant";
    Ok(Outcome::of("web-hot-private-200k", compare(bench, title, sides)?, name))
}

/// The same hot segments, from an installation on a storage node and from one in `SeaweedFS`.
pub(super) fn hot_in_s3(bench: &Bench) -> anyhow::Result<Outcome> {
    let (bytes_each, connections, name) = (200 * 1024, 64, "web-svc on S3");
    let corpus = Corpus { count: SEGMENTS, bytes_each };
    let on_node = bench.runtime.block_on(Fixture::start(&corpus, CACHE_BYTES))?;
    let in_s3 = bench.runtime.block_on(Fixture::start_in_s3(&corpus))?;
    let load = |prefix| Wrk::whole(prefix, SEGMENTS, connections, bytes_each).load(bench);
    let sides = vec![
        Side { name: "web-svc on a node", pids: vec![on_node.web.process.pid()], load: load(on_node.prefix(""))? },
        Side { name, pids: vec![in_s3.web.process.pid()], load: load(in_s3.prefix(""))? },
    ];
    let title = "Hot segments of 200 KiB, 64 connections, stored on a node and in S3";
    Ok(Outcome::of("web-hot-s3-200k", compare(bench, title, sides)?, name))
}

pub(super) fn relay_one_mib(bench: &Bench) -> anyhow::Result<Outcome> {
    relay(bench, 1024 * 1024, 16, "relay-1m")
}

pub(super) fn relay_two_hundred_kib(bench: &Bench) -> anyhow::Result<Outcome> {
    relay(bench, 200 * 1024, 64, "relay-200k")
}

fn hot(bench: &Bench, bytes_each: u64, connections: u32, goals: [&'static str; 2]) -> anyhow::Result<Outcome> {
    let corpus = Corpus { count: SEGMENTS, bytes_each };
    let files = Nginx::sendfile(bench, &corpus.write_files(bench)?)?;
    let cache = Nginx::proxy_cache(bench, &authority(&files))?;
    let fixture = bench.runtime.block_on(Fixture::start(&corpus, CACHE_BYTES))?;
    let load = |prefix| Wrk::whole(prefix, SEGMENTS, connections, bytes_each).load(bench);
    let mut outcome = Outcome::default();
    for (goal, name, nginx) in [(goals[0], "nginx sendfile", &files), (goals[1], "nginx proxy_cache", &cache)] {
        let sides = vec![
            Side { name, pids: vec![nginx.pid()], load: load(format!("{}/{}", nginx.origin(), corpus.prefix()))? },
            Side { name: HOT, pids: vec![fixture.web.process.pid()], load: load(fixture.prefix(""))? },
        ];
        let title = format!("Hot segments of {} KiB, {connections} connections, {name}", bytes_each / 1024);
        outcome.extend(Outcome::of(goal, compare(bench, &title, sides)?, HOT));
    }
    Ok(outcome)
}

fn relay(bench: &Bench, bytes_each: u64, connections: u32, goal: &'static str) -> anyhow::Result<Outcome> {
    let corpus = Corpus { count: SEGMENTS, bytes_each };
    let files = Nginx::sendfile(bench, &corpus.write_files(bench)?)?;
    let proxy = Nginx::proxy(bench, &authority(&files))?;
    let fixture = bench.runtime.block_on(Fixture::start(&corpus, 0))?;
    let load = |prefix| Wrk::whole(prefix, SEGMENTS, connections, bytes_each).load(bench);
    let sides = vec![
        Side {
            name: "nginx proxy_pass",
            pids: vec![proxy.pid(), files.pid()],
            load: load(format!("{}/{}", proxy.origin(), corpus.prefix()))?,
        },
        Side {
            name: RELAY,
            pids: vec![fixture.web.process.pid(), fixture.storage.process.pid()],
            load: load(fixture.prefix(""))?,
        },
    ];
    let title = format!(
        "Relayed segments of {} KiB, {connections} connections, nothing cached by the relays",
        bytes_each / 1024
    );
    Ok(Outcome::of(goal, compare(bench, &title, sides)?, RELAY))
}

/// `host:port` of an nginx.
fn authority(nginx: &Nginx) -> String {
    nginx.origin().replacen("http://", "", 1)
}

/// A web service with its storage and one playable video. The blobs of its segments are replaced by a corpus.
struct Fixture<S> {
    storage: S,
    web: WebService,
    id: VideoId,
    /// `/media/{id}/{generation}/{rendition}`.
    folder: String,
}

impl Fixture<StorageNode> {
    async fn start(corpus: &Corpus, cache_bytes: u64) -> anyhow::Result<Self> {
        let node = StorageNode::start(None).await;
        let cache = cache_bytes.to_string();
        let web = WebService::start_on(std::slice::from_ref(&node.url), &["--cache-bytes", &cache]).await;
        let (client, fixture) = (node.client(), Self::with_video(node, web).await?);
        let epoch = client.layout().await?.context("the node has no layout")?.write_epoch();
        let put = async |key, body: Bytes| Ok(client.put(&key, BlobHash::of(&body), body, epoch).await.map(drop)?);
        fixture.put(corpus, put).await?;
        Ok(fixture)
    }
}

impl Fixture<S3Server> {
    async fn start_in_s3(corpus: &Corpus) -> anyhow::Result<Self> {
        let s3 = S3Server::start().await.context("this case needs SeaweedFS: run scripts/install.sh")?;
        let (address, variables) = (format!("s3://{}/videos", S3Server::BUCKET), s3.variables());
        let args = ["--storage", &address, "--cache-bytes", &CACHE_BYTES.to_string()];
        let with_keys = |program| variables.iter().fold(program, |all: Program, (name, value)| all.env(name, value));
        let fixture = Self::with_video(s3, WebService::start_with(&args, with_keys).await).await?;
        let ring = Ring::in_bucket(Bucket::open(S3Settings::from_variables(variables), &address.parse()?).await?);
        fixture.put(corpus, async |key, body| Ok(ring.put(&key, body).await.map(drop)?)).await?;
        Ok(fixture)
    }
}

impl<S> Fixture<S> {
    async fn with_video(storage: S, web: WebService) -> anyhow::Result<Self> {
        let dir = tempfile::tempdir()?;
        let clip = clips::clip(dir.path(), "clip.mp4", 1, "320x180");
        let id = web.upload(&clip).await.id;
        web.ready(id, READY_DEADLINE).await;
        let master = web.text(&format!("/media/{id}/master.m3u8")).await;
        let playlist = master
            .lines()
            .find(|line| !line.is_empty() && !line.starts_with('#'))
            .context("a playlist of a rendition")?;
        let rendition = Path::new(playlist).parent().and_then(Path::to_str).context("its folder")?;
        Ok(Self { storage, web, id, folder: format!("/media/{id}/{rendition}") })
    }

    /// Stores the corpus under the keys of the video's segments.
    async fn put(
        &self,
        corpus: &Corpus,
        put: impl AsyncFn(BlobKey, Bytes) -> anyhow::Result<()>,
    ) -> anyhow::Result<()> {
        let len = usize::try_from(corpus.bytes_each)?;
        let puts = (0..corpus.count).map(async |number| {
            let key = format!("{}/{number:07}", self.folder).replacen("/media/", "v/", 1).parse()?;
            put(key, content(u64::from(number) + 1, len)).await
        });
        stream::iter(puts).buffer_unordered(WRITERS).try_collect().await
    }

    /// Makes the video private. Returns the beginning of the paths with which its owner plays it.
    async fn make_private(&self) -> anyhow::Result<String> {
        let patch = VideoPatch { visibility: Some(Visibility::Private), ..VideoPatch::default() };
        let playback = self.web.client().edit(self.id, &patch, None).await?.value.playback;
        let hls = playback.context("the addresses of the video")?.hls;
        Ok(hls.split_once("/media/").context("the address of a manifest")?.0.to_owned())
    }

    /// The URL of the corpus without the number.
    fn prefix(&self, grant: &str) -> String {
        format!("{}{grant}{}/", self.web.origin, self.folder)
    }
}
