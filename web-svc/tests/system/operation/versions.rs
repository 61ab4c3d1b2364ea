//! The programs name their version and the commit from which they were built.

use std::{path::Path, process::Command};

use triton_testkit::{StorageNode, WebService};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn cluster_reports_what_the_programs_print() {
    let node = StorageNode::start(None).await;
    let separate = WebService::start_on(std::slice::from_ref(&node.url), &["--transcode-slots", "0"]).await;
    let embedded = WebService::start(&[]).await;
    for (web, node_program) in [(separate, "storage-svc"), (embedded, "web-svc")] {
        let cluster = web.client().cluster().await.unwrap();
        assert_eq!(cluster.workers.is_empty(), node_program == "storage-svc");
        let (worker, node) =
            (cluster.workers.iter().chain(&cluster.other_processes).next().unwrap(), &cluster.nodes[0]);
        for (program, version, commit) in
            [("web-svc", &worker.version, &worker.commit), (node_program, &node.version, &node.commit)]
        {
            assert_eq!(version.as_deref(), Some(env!("CARGO_PKG_VERSION")));
            let has_git = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../.git")).exists();
            assert!(commit.is_some() || !has_git, "{program} has no commit");
            let commit = commit.as_ref().map_or_default(|commit| format!(" ({commit})"));
            let path = Path::new(env!("CARGO_BIN_EXE_web-svc")).with_file_name(program);
            let printed = String::from_utf8(Command::new(path).arg("--version").output().unwrap().stdout).unwrap();
            assert_eq!(printed, format!("{program} {}{commit}\n", env!("CARGO_PKG_VERSION")));
        }
    }
}
