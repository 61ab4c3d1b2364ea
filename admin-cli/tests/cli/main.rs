//! Runs the real `tritonctl` against a server with scripted answers.
#![allow(clippy::unwrap_used, reason = "test code")]

mod backup_keys;
mod captions_cli;
mod comment_cli;
mod connection_loss;
mod doctor_cli;
mod lists;
mod loans_cli;
mod machine_cli;
mod metadata_cli;
mod newer_server;
mod rebalance_cli;
mod scripted_server;
mod search_cli;
mod slides_cli;
mod stream_cli;
mod transcribe_cli;
mod unit;
mod uploads_cli;

use std::process::Output;

use tokio::process::Command;

/// The result of running the program.
struct Run {
    code: i32,
    stdout: String,
    stderr: String,
}

impl Run {
    fn json(&self) -> serde_json::Value {
        serde_json::from_str(&self.stdout).unwrap_or_else(|error| panic!("{error}: {:?}", self.stdout))
    }
}

async fn run(server: &str, arguments: &[&str]) -> Run {
    run_with(server, arguments, &[]).await
}

async fn run_with(server: &str, arguments: &[&str], environment: &[(&str, &str)]) -> Run {
    let mut command = Command::new(env!("CARGO_BIN_EXE_tritonctl"));
    command.args(arguments).env("TRITON_SERVER", server).env_remove("TRITON_CLUSTER_SECRET_FILE");
    command.env_remove("TRITON_CLUSTER_SECRET").envs(environment.iter().copied()).kill_on_drop(true);
    let Output { status, stdout, stderr } = command.output().await.unwrap();
    Run {
        code: status.code().unwrap(),
        stdout: String::from_utf8(stdout).unwrap(),
        stderr: String::from_utf8(stderr).unwrap(),
    }
}
