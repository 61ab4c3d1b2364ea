//! The storage node's binary: parses the arguments, starts the node, announces it, waits for a signal, and drains.

use std::io::Write as _;

use anyhow::Context as _;
use clap::Parser;
use tokio_util::sync::CancellationToken;
use triton_http::{
    monitoring::{metrics, telemetry, trace_export::TraceExport},
    private,
    server::shutdown::Signals,
};

/// A storage node of TritonTube: immutable blobs over HTTP
#[derive(Debug, Parser)]
#[command(name = "storage-svc", version = triton_version::version!())]
struct Cli {
    #[command(flatten)]
    node: storage_svc::Args,
    #[command(flatten)]
    log: telemetry::LogArgs,
}

#[cfg(feature = "jemalloc")]
#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

#[tokio::main]
async fn main() -> anyhow::Result<()> {
    let cli = Cli::parse();
    private::restrict_umask();
    telemetry::init(&cli.log)?;
    metrics::init();
    let config = storage_svc::Config { commit: triton_version::commit!(), ..cli.node.config()? };
    if cli.node.accept_old_content {
        storage_svc::accept_old_content(&config.dir)?;
        writeln!(std::io::stdout(), "The content is accepted. Now start the node without --accept-old-content.")?;
        return Ok(());
    }
    let _traces = TraceExport::start("storage-svc", storage_svc::shown_machine(config.machine.as_deref()));
    let stop = CancellationToken::new();
    let mut signals = Signals::listen().context("cannot wait for signals")?;
    let running = tokio::select! {
        // The node has answered only probes so far, so it has nothing to finish.
        _ = signals.receive() => return Ok(()),
        running = storage_svc::serve(config, stop.clone()) => running?,
    };
    writeln!(std::io::stdout(), "storage-svc listens on http://{}", running.address())?;
    let signal = signals.receive().await;
    tracing::info!(signal, node.id = %running.id(), "stopping");
    let state = running.stop_state();
    let drain = Box::pin(async {
        stop.cancel();
        running.stopped().await
    });
    let drained = signals.stop(state, cli.node.stop.delay(), drain).await;
    tracing::info!(%drained, "stopped");
    Ok(())
}
