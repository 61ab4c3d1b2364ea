//! A job sets up the site again after each upgrade, with only the cluster secret.

use triton_testkit::{Program, Site, StorageNode, WebService, free_port};

use super::{SECRET, SECRET_VARIABLE};
use crate::SETTLE_DEADLINE;

/// Checks the exit code of a command, and returns its output.
#[track_caller]
fn tritonctl(web: &Site, secret: Option<&str>, command: &str, code: i32) -> String {
    let dir = tempfile::tempdir().unwrap();
    let program = Program::ours("tritonctl", dir.path().join("log")).args(["--server", &web.origin]);
    let program = secret.into_iter().fold(program, |program, secret| program.env(SECRET_VARIABLE, secret));
    let (status, output) = program.args(command.split(' ')).run(SETTLE_DEADLINE);
    assert_eq!(status.code(), Some(code), "{command}: {output}");
    output
}

#[tokio::test]
async fn first_administrator_is_added_only_once() {
    // With a public URL, requests from this machine have no more rights than those of others.
    let args = ["--public-url", "https://videos.test"];
    let web = WebService::start_with(&args, |program| program.env(SECRET_VARIABLE, SECRET)).await;
    let signed = |command: &str, code| tritonctl(&web, Some(SECRET), command, code);
    let file = tempfile::NamedTempFile::new().unwrap();
    let add = |name| format!("user add {name} --role admin --password-file {}", file.path().display());
    let add_first = add("ada") + " --if-first";
    std::fs::write(&file, "short").unwrap();
    signed(&add_first, 1);
    std::fs::write(&file, "a long enough password").unwrap();
    tritonctl(&web, None, &add_first, 1);
    signed(&add_first, 0);
    assert!(signed(&add_first, 0).contains("Nothing was changed"));
    tritonctl(&web, Some("the secret of another cluster"), &add_first, 1);

    signed(&add("grace"), 0);
    signed("user remove ada", 0);
    signed(&add_first, 0);
    assert!(!signed("user list", 0).contains("ada"));
}

#[tokio::test]
async fn node_is_added_only_once() {
    let web = WebService::start(&["--replicas=1"]).await;
    let node = StorageNode::start(None).await;
    let run = |command: &str, code| tritonctl(&web, None, &command.replace("URL", node.url.as_str()), code);
    run(&format!("node add http://127.0.0.1:{} --if-missing", free_port()), 1);
    run("node add URL --stage", 0);
    assert!(run("node add URL --if-missing --no-wait", 0).contains("The rebalance has started"));
    assert!(run("node add URL --if-missing", 0).contains("Nothing was changed"));
    run("node add URL", 1);
    run("node drain URL --stage", 0);
    assert!(run("node add URL --if-missing", 0).contains("draining (staged)"));
    let another = format!("node add http://127.0.0.1:{} --if-missing", free_port());
    assert!(run(&another, 1).contains("Changes of other nodes are staged"));
}
