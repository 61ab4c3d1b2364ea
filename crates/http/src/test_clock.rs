//! Lets a test move the clock of a service, and run a round of its background work.
//!
//! The test connects to a Unix socket and sends one line. The answer is `done`, or the reason for a failure.
//!
//! | Line | Effect |
//! |---|---|
//! | `pass SECONDS` | moves the [`Clock`] forward |
//! | `round NAME` | runs a round of the work with this [name](crate::background::BackgroundWork::NAME), to its end |

use std::{fs, io, os::unix::fs::FileTypeExt as _, path::Path, time::Duration};

use tokio::{
    io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader},
    net::{UnixListener, UnixStream},
    task::JoinSet,
};
use tokio_util::task::AbortOnDropHandle;

use crate::{Clock, background};

/// The environment variable with the path of the socket. Only a program with the feature `system-tests` reads it.
pub const SOCKET_VARIABLE: &str = "TRITON_TEST_CLOCK";

const LINE_BYTES_MAX: u64 = 256;

/// Answers on this socket until the result is dropped.
pub fn listen(socket: &Path, clock: Clock) -> io::Result<AbortOnDropHandle<()>> {
    // A killed process leaves its socket behind.
    if fs::symlink_metadata(socket).is_ok_and(|file| file.file_type().is_socket()) {
        fs::remove_file(socket)?;
    }
    let listener = UnixListener::bind(socket)?;
    Ok(AbortOnDropHandle::new(tokio::spawn(async move {
        let mut connections = JoinSet::new();
        while let Ok((connection, _)) = listener.accept().await {
            while connections.try_join_next().is_some() {}
            connections.spawn(answer(connection, clock.clone()));
        }
    })))
}

async fn answer(mut connection: UnixStream, clock: Clock) -> io::Result<()> {
    let mut line = String::new();
    BufReader::new((&mut connection).take(LINE_BYTES_MAX)).read_line(&mut line).await?;
    let outcome = obey(line.trim_end(), &clock).await.err().unwrap_or("done");
    connection.write_all(outcome.as_bytes()).await
}

async fn obey(line: &str, clock: &Clock) -> Result<(), &'static str> {
    match line.split_once(' ') {
        Some(("pass", seconds)) => {
            let seconds: u32 = seconds.parse().map_err(|_| "this is no number of seconds")?;
            clock.advance(Duration::from_secs(seconds.into()));
            Ok(())
        }
        Some(("round", name)) if background::run_round(name).await => Ok(()),
        Some(("round", _)) => Err("this process runs no work with this name, or the round has panicked"),
        _ => Err("send `pass SECONDS` or `round NAME`"),
    }
}
