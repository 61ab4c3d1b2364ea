//! The web service's binary: parses the arguments, starts the service, announces it, waits for a signal, and drains.

mod embedded_page;

use std::{io::Write as _, process::ExitCode};

use anyhow::Context as _;
use clap::{CommandFactory as _, FromArgMatches as _};
use tokio::time::{Instant, timeout_at};
use triton_http::{
    monitoring::{metrics, telemetry, trace_export::TraceExport},
    private,
    server::shutdown::{Signals, StopArgs},
};
use triton_media::sandbox;
use web_svc::{
    config::{Config, Role},
    service,
};

#[cfg(feature = "jemalloc")]
#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

fn main() -> ExitCode {
    // This must run before there is a second thread, because the sandbox launcher confines the current thread only.
    sandbox::run_if_launcher(std::env::args_os()).unwrap_or_else(serve)
}

#[tokio::main]
async fn serve() -> ExitCode {
    match run(&parse_arguments()).await {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            // Ignore errors: if standard error is closed, there is no other place to report them.
            writeln!(std::io::stderr(), "web-svc: {error}").ok();
            ExitCode::FAILURE
        }
    }
}

/// Adds the commit and the page here, because a change of either would otherwise recompile the library.
fn parse_arguments() -> Config {
    let matches = Config::command().version(triton_version::version!()).get_matches();
    let mut config = Config::from_arg_matches(&matches).unwrap_or_else(|error| error.exit());
    config.commit = triton_version::commit!();
    config.page_files = embedded_page::EmbeddedPage::get;
    #[cfg(feature = "system-tests")]
    {
        config.keeps_live_frames = std::env::var_os("TRITON_TEST_KEEP_FRAMES").is_some_and(|value| value == "1");
    }
    config
}

async fn run(config: &Config) -> anyhow::Result<()> {
    private::restrict_umask();
    telemetry::init(&config.log_args())?;
    metrics::init();
    let _traces = TraceExport::start("web-svc", storage_svc::shown_machine(config.machine.as_deref()));
    warn_about_test_variables();
    #[cfg(feature = "system-tests")]
    let _test_clock = std::env::var_os(triton_http::test_clock::SOCKET_VARIABLE)
        .map(|socket| triton_http::test_clock::listen(socket.as_ref(), config.clock.clone()))
        .transpose()
        .context("cannot open the clock for tests")?;
    if let Some(report) = service::run_command(config).await? {
        return Ok(write!(std::io::stdout(), "{report}")?);
    }
    let mut signals = Signals::listen().context("cannot wait for signals")?;
    loop {
        let running = tokio::select! {
            // The service has answered only probes so far. Returning would wait for the threads that load its data.
            _ = signals.receive() => std::process::exit(0),
            running = service::start(config) => running?,
        };
        announce(config, &running);
        // The branches that lose are not resumed.
        let signal = tokio::select! {
            signal = signals.receive() => signal,
            failure = running.failure() => return Err(failure.into()),
            () = running.restart_needed() => {
                Box::pin(running.stop()).await;
                continue;
            }
        };
        tracing::info!(signal, "stopping");
        let failure = running.failure();
        return tokio::select! {
            stopped = Box::pin(stop(running, signals, config.stop)) => stopped,
            failure = failure => Err(failure.into()),
        };
    }
}

fn announce(config: &Config, running: &service::Running) {
    let name = if config.role == Some(Role::Worker) { "web-svc worker" } else { "web-svc" };
    let addresses = [
        ("http", Some(running.address())),
        ("https", running.tls_address()),
        ("rtmp", running.rtmp_address()),
        ("rtmps", running.rtmps_address()),
    ];
    let lines = addresses.map(|(scheme, address)| address.map(|at| format!("{name} listens on {scheme}://{at}\n")));
    // One write, because a script may close the pipe after the first line.
    std::io::stdout().write_all(lines.into_iter().flatten().collect::<String>().as_bytes()).ok();
}

async fn stop(running: service::Running, signals: Signals, times: StopArgs) -> anyhow::Result<()> {
    let mut second_signal = Signals::listen().context("cannot wait for signals")?;
    let deadline = Instant::now() + times.delay() + times.drain_timeout();
    let listeners: Vec<_> = running.tls_address().into_iter().chain([running.address()]).collect();
    let drained = signals.stop(running.stop_state(), times.delay(), Box::pin(running.stop())).await;
    tracing::info!(%drained, "stopped");
    // Without a delay, no other process serves meanwhile, and a quick restart matters more.
    if !times.delay().is_zero() {
        tokio::select! {
            _ = timeout_at(deadline, service::send_queues::emptied(&listeners)) => {}
            _ = second_signal.receive() => {}
        }
    }
    Ok(())
}

fn warn_about_test_variables() {
    for (name, _) in std::env::vars_os() {
        let name = name.to_string_lossy();
        if name.starts_with("TRITON_TEST_") {
            tracing::warn!("{name} is only for tests: remove it from the environment of a real site");
        }
    }
}
