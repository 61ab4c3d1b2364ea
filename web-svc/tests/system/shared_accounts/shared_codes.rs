//! The second factor at two web services, with `tritonctl`, and after a restore.

use futures_util::future::join_all;
use reqwest::Method;
use triton_testkit::{Etcd, Program, Site, StorageNode, WebService, eventually};

use crate::{
    NO_ENCODING, READY_DEADLINE,
    support::{
        authenticator::{Authenticator, program_of},
        backups::Backups,
        callers::{Caller, PASSWORD, People},
    },
};

const SECRET: &str = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

/// Sends the same code four times at once, to both services. Returns the sorted statuses.
async fn race(visitors: &[Caller; 2], app: &Authenticator, code: &str) -> Vec<u16> {
    let attempt = async |visitor: &Caller| {
        let request = visitor.request(Method::POST, "/api/v1/session").json(&app.credentials(code));
        request.send().await.unwrap().status().as_u16()
    };
    let mut statuses = join_all(visitors.iter().cycle().take(4).map(attempt)).await;
    statuses.sort_unstable();
    statuses
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn second_factor_counts_at_all_web_services_and_survives_a_restore() {
    let (etcd, node) = (Etcd::start(1).await, StorageNode::start(None).await);
    let (nodes, metadata) = ([node.url.clone()], etcd.url());
    let arguments = ["--metadata", &metadata, "--transcode-slots", "0"];
    let webs = [WebService::start_on(&nodes, &arguments).await, WebService::start_on(&nodes, &arguments).await];
    let visitors = webs.each_ref().map(|web| Caller::anonymous(&web.origin));
    let People { admin, owner, .. } = People::set_up(&webs[0]).await;
    let (of_admin, of_owner) = (Authenticator::set_up(&admin).await, Authenticator::set_up(&owner).await);
    let elsewhere = owner.at(&webs[1].origin);
    eventually(READY_DEADLINE, async || elsewhere.json("/api/v1/session").await["user"]["second_factor"].is_object())
        .await;
    assert_eq!(race(&visitors, &of_owner, &of_owner.code(1)).await, [200, 401, 401, 401]);
    assert_eq!(race(&visitors, &of_owner, "wrong").await, [401; 4]);
    assert_eq!(race(&visitors, &of_owner, "wrong").await, [401, 401, 401, 429], "ten wrong codes in all");

    let mut backups = Backups::in_directory();
    let home = tempfile::tempdir().unwrap();
    std::fs::write(home.path().join("password"), PASSWORD).unwrap();
    let tritonctl = |web: &Site, secret: Option<&str>, line: &str| {
        let dir = tempfile::tempdir().unwrap();
        let program = Program::ours("tritonctl", dir.path().join("output")).args(line.split(' '));
        let program = program.env("TRITON_SERVER", &web.origin).env("XDG_CONFIG_HOME", home.path());
        let program = secret.iter().fold(program, |program, secret| program.env("TRITON_CLUSTER_SECRET", secret));
        let (status, text) = tokio::task::block_in_place(|| program.run(READY_DEADLINE));
        (status.success(), text)
    };
    let login = format!("login admin --password-file {}", home.path().join("password").display());
    let with_code = format!("{login} --code {}", of_admin.code(1));
    for (web, line, is_done, expected) in [
        (&webs[1], login.as_str(), false, "Add --code"),
        (&webs[1], &with_code, true, "admin"),
        (&webs[0], &with_code, false, "used already"),
        (&webs[1], "user demand-second-factor admin", true, "second factor: admin."),
    ] {
        let (succeeded, text) = tritonctl(web, None, line);
        assert!(succeeded == is_done && text.contains(expected), "{line}: {text}");
    }

    let [used, unused, ..] = &of_admin.recovery_codes[..] else { panic!("too few recovery codes") };
    of_admin.sign_in(&visitors[0], used, 200).await;
    backups.variables.push(("TRITON_TOKEN", program_of(&admin).await.1));
    backups.run(&webs[0], "create", 0);
    let new = WebService::start_with(NO_ENCODING, |web| web.env("TRITON_CLUSTER_SECRET", SECRET)).await;
    backups.variables.push(("TRITON_CLUSTER_SECRET", SECRET.to_owned()));
    backups.run(&new, "restore", 0);
    let (succeeded, text) = tritonctl(&new, Some(SECRET), "site open");
    assert!(succeeded, "{text}");
    let visitor = Caller::anonymous(&new.origin);
    for (code, status) in [("", 401), (used, 401), (unused, 200)] {
        of_admin.sign_in(&visitor, code, status).await;
    }
    of_owner.sign_in(&visitor, &of_owner.recovery_codes[0], 429).await;

    // The only administrator has lost the app and all recovery codes.
    let (succeeded, text) = tritonctl(&new, Some(SECRET), "user reset-second-factor admin");
    assert!(succeeded, "{text}");
    let (succeeded, text) = tritonctl(&new, None, &login);
    assert!(!succeeded && text.contains("Your role needs a second factor"), "{text}");
    Authenticator::set_up(&visitor.sign_in("admin").await).await;
}
