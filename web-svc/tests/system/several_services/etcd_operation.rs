//! Follows docs/run/etcd.md with a real etcd: a full etcd, compaction, TLS and passwords.

use std::{fs, path::Path, process::Command, sync::LazyLock, time::Duration};

use serde_json::json;
use triton_api::VideoId;
use triton_testkit::{Etcd, EtcdCertificates, EtcdOptions, Program, WebService, Work, clips, eventually};

use crate::{READY_DEADLINE, SETTLE_DEADLINE};

const QUOTA_BYTES: u32 = 8 << 20;

/// Runs a shell script whose `etcdctl` uses this etcd. Returns true if it succeeds.
fn shell(etcd: &Etcd, dir: &Path, script: &str) -> bool {
    Command::new("sh").args(["-ec", script]).envs(etcd.etcdctl_env()).current_dir(dir).status().unwrap().success()
}

/// Runs the block of the guide that has this name.
fn follow_guide(etcd: &Etcd, dir: &Path, name: &str) {
    let guide = include_str!("../../../../docs/run/etcd.md");
    let (_, block) = guide.split_once(&format!("<!-- test: {name} -->\n```sh\n")).unwrap();
    assert!(shell(etcd, dir, block.split_once("```").unwrap().0), "the step `{name}` fails");
}

async fn start_web(etcd: &Etcd, args: &[&str]) -> WebService {
    let url = etcd.url();
    WebService::start(&[&["--metadata", &url], args].concat()).await
}

async fn send(request: impl FnOnce(reqwest::Client) -> reqwest::RequestBuilder) -> (u16, String) {
    // Each test has its own runtime, so they cannot share connections.
    static HTTP: LazyLock<reqwest::Client> =
        LazyLock::new(|| reqwest::Client::builder().no_proxy().pool_max_idle_per_host(0).build().unwrap());
    let answer = request(HTTP.clone()).send().await.unwrap();
    (answer.status().as_u16(), answer.text().await.unwrap())
}

async fn delete(web: &WebService, id: VideoId) -> (u16, String) {
    send(|http| http.delete(format!("{}/api/v1/videos/{id}", web.origin))).await
}

/// Waits until a change succeeds.
async fn accepts_changes(web: &WebService) {
    let url = format!("{}/api/v1/collections", web.origin);
    let create = || send(|http| http.post(&url).json(&json!({"title": "Course"})));
    eventually(SETTLE_DEADLINE, || async { create().await.0 == 201 }).await;
}

async fn has_finding(web: &WebService, code: &str) -> bool {
    web.round(Work::EtcdUpkeep).await;
    web.client().health().await.unwrap().findings.iter().any(|finding| finding.code == code)
}

async fn metric(web: &WebService, name: &str) -> f64 {
    web.round(Work::EtcdUpkeep).await;
    let metrics = web.text("/metrics").await;
    metrics.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' ')?.parse().ok()).unwrap_or(0.0)
}

/// Writes 200 kB. Returns false if etcd refuses.
async fn write(etcd: &Etcd, key: u32) -> bool {
    // The key is `tritontube/x` in Base64, and any four digits are valid there, too.
    let body = json!({"key": format!("dHJpdG9udHViZS94{key:04}"), "value": "eHh4".repeat(66_000)});
    let status = send(|http| http.post(format!("http://{}/v3/kv/put", etcd.endpoints()[0])).json(&body)).await.0;
    // etcd measures its file only after it has written a batch.
    tokio::time::sleep(Duration::from_millis(30)).await;
    status == 200
}

async fn small_etcd(members: usize) -> Etcd {
    let args = vec![format!("--quota-backend-bytes={QUOTA_BYTES}"), "--backend-batch-interval=10ms".to_owned()];
    let etcd = Etcd::start_with(EtcdOptions { members, args, ..EtcdOptions::default() }).await;
    // The key with which the test kit waits for etcd would count as another program's.
    assert!(shell(&etcd, Path::new("."), "etcdctl del triton-testkit"));
    etcd
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn documented_steps_bring_a_full_etcd_back() {
    let (mut etcd, temporary) = (small_etcd(3).await, tempfile::tempdir().unwrap());
    let dir = temporary.path();
    let mut web = start_web(&etcd, &["--etcd-history-seconds", "0"]).await;
    let clip = clips::clip(dir, "clip.mp4", 1, "320x180");
    let id = web.ready(web.upload(&clip).await.id, READY_DEADLINE).await.id;
    assert!(!has_finding(&web, "etcd-space-ending").await);

    // History fills etcd.
    while write(&etcd, 0).await {}
    eventually(SETTLE_DEADLINE, || has_finding(&web, "etcd-space-ending")).await;
    let (status, problem) = delete(&web, id).await;
    assert!(status == 503 && problem.contains("database of this site is full"), "{status} {problem}");
    assert!(web.text("/api/v1/admin/cluster").await.contains("of its quota of 8 MiB"));
    assert!(web.process.log().contains("of its quota of 8 MiB"));
    assert!(metric(&web, "triton_etcd_database_bytes").await > 0.8 * metric(&web, "triton_etcd_quota_bytes").await);
    assert!(web.text(&format!("/media/{id}/master.m3u8")).await.starts_with("#EXTM3U"));
    follow_guide(&etcd, dir, "free");
    follow_guide(&etcd, dir, "disarm");
    eventually(SETTLE_DEADLINE, || async { delete(&web, id).await.0 == 204 }).await;
    eventually(SETTLE_DEADLINE, || async { !has_finding(&web, "etcd-space-ending").await }).await;

    // Current values fill it, so only a larger quota helps. The web service restarts meanwhile.
    let mut key = 1;
    while write(&etcd, key).await {
        key += 1;
    }
    web.process.restart();
    web.process.wait_ready(&format!("{}/healthz", web.origin), SETTLE_DEADLINE).await;
    eventually(SETTLE_DEADLINE, || has_finding(&web, "changes-blocked")).await;
    follow_guide(&etcd, dir, "free");
    for number in 0..etcd.count() {
        etcd.member(number).restart_with(format!("--quota-backend-bytes={}", 8 * QUOTA_BYTES));
        eventually(SETTLE_DEADLINE, || async { shell(&etcd, dir, "etcdctl endpoint status --cluster >/dev/null") })
            .await;
    }
    etcd.leader().await;
    follow_guide(&etcd, dir, "disarm");
    for key in key..key + 20 {
        assert!(write(&etcd, key).await, "the old quota still applies");
    }
    accepts_changes(&web).await;
    web.ready(web.upload(&clip).await.id, READY_DEADLINE).await;
    eventually(SETTLE_DEADLINE, || async { !has_finding(&web, "etcd-space-ending").await }).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leader_compacts_old_history_unless_that_is_turned_off() {
    let (etcd, dir) = (Etcd::start(1).await, tempfile::tempdir().unwrap());
    assert!(shell(&etcd, dir.path(), "etcdctl put other/x 1"));
    let has_history = || shell(&etcd, dir.path(), "etcdctl get key --rev 1");
    let mut web = start_web(&etcd, &["--transcode-slots=0", "--etcd-history-seconds=1"]).await;
    eventually(SETTLE_DEADLINE, || async { metric(&web, "triton_etcd_compactions_total").await > 0.0 }).await;
    assert!(!has_history());
    accepts_changes(&web).await;
    assert!(metric(&web, "triton_journal_reloads_total").await < 2.0);
    web.process.kill();

    let shared = small_etcd(1).await;
    let web = start_web(&shared, &["--transcode-slots=0", "--etcd-history-seconds=0"]).await;
    while write(&shared, 0).await {}
    eventually(SETTLE_DEADLINE, || has_finding(&web, "etcd-space-ending")).await;
    assert!(shell(&shared, dir.path(), "etcdctl get key --rev 1"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leader_compacts_early_if_the_history_would_fill_etcd() {
    let etcd = small_etcd(1).await;
    let web = start_web(&etcd, &["--transcode-slots=0"]).await;
    eventually(SETTLE_DEADLINE, || async { metric(&web, "triton_etcd_used_bytes").await > 0.0 }).await;
    let read_old = format!("etcdctl get key --rev {} 2>/dev/null", etcd.revision().await + 1);
    // This is more than a quarter of the quota, and much younger than an hour.
    for _ in 0..15 {
        assert!(write(&etcd, 0).await);
    }
    eventually(SETTLE_DEADLINE, || async {
        web.round(Work::EtcdUpkeep).await;
        !shell(&etcd, Path::new("."), &read_old)
    })
    .await;
    assert!(shell(&etcd, Path::new("."), "etcdctl get key"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn history_of_other_programs_stays_until_etcd_is_almost_full() {
    let case = async |key: &str| {
        let (etcd, dir) = (small_etcd(1).await, Path::new("."));
        assert!(shell(&etcd, dir, &format!("etcdctl put {key} 1; etcdctl put {key} 2")));
        let has_history = || shell(&etcd, dir, &format!("etcdctl get {key} --rev 2 2>/dev/null"));
        let web = start_web(&etcd, &["--transcode-slots=0"]).await;
        eventually(SETTLE_DEADLINE, || has_finding(&web, "etcd-not-compacted")).await;
        for _ in 0..15 {
            assert!(write(&etcd, 0).await);
        }
        // Without the other key, one of the next three checks would compact.
        for _ in 0..3 {
            web.round(Work::EtcdUpkeep).await;
        }
        assert!(has_history());
        // This makes 74 % of the quota. The file also has free pages, so etcd may refuse the last writes.
        for _ in 0..16 {
            write(&etcd, 0).await;
        }
        eventually(SETTLE_DEADLINE, || async { !has_finding(&web, "etcd-not-compacted").await }).await;
        assert!(!has_history());
    };
    // These keys sort before and after ours.
    tokio::join!(Box::pin(case("other/x")), Box::pin(case("vault/x")));
}

/// Starts a new web service that has to exit, and returns its output.
fn refusal(etcd: &Etcd, dir: &Path, args: &[&str]) -> String {
    let own = tempfile::tempdir_in(dir).unwrap();
    let program = Program::ours("web-svc", own.path().join("log")).args(["worker", "--metadata", &etcd.url()]);
    let (status, log) = program.args(args).arg("--data-dir").arg(own.path().join("data")).run(SETTLE_DEADLINE);
    assert!(!status.success(), "{log}");
    log
}

fn option(name: &str, path: &Path) -> String {
    format!("--etcd-{name}-file={}", path.display())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn client_certificate_works_and_wrong_files_are_explained() {
    let etcd = Etcd::start_with(EtcdOptions { tls: true, ..EtcdOptions::default() }).await;
    let (ours, other, dir) = (etcd.certificates(), EtcdCertificates::create(), tempfile::tempdir().unwrap());
    let options = |files: &EtcdCertificates| {
        [("ca", "ca.crt"), ("cert", "client.crt"), ("key", "client.key")]
            .map(|(name, file)| option(name, &files.file(file)))
    };
    let ([ca, cert, key], [other_ca, other_cert, other_key]) = (options(ours), options(&other));
    let (missing, no_certificate) = (option("ca", &ours.file("missing")), option("ca", &ours.file("client.key")));
    let cases: [(&[&str], &str); 7] = [
        (&[&other_ca, &cert, &key], "come from an authority in --etcd-ca-file"),
        (&[&ca], "etcd demands a valid client certificate"),
        (&[&ca, &other_cert, &other_key], "etcd demands a valid client certificate"),
        (&[&ca, &cert, &other_key], "does not belong to the client certificate"),
        (&[&ca, &cert], "needs all of"),
        (&[&missing], "missing: No such file"),
        (&[&no_certificate], "no certificate in PEM format"),
    ];
    for (args, expected) in cases {
        let log = refusal(&etcd, dir.path(), args);
        assert!(log.contains(expected) && !log.contains("PRIVATE KEY"), "{args:?}: {log}");
    }

    // cfssl writes this older format.
    let old_key = dir.path().join("old.key");
    assert!(shell(&etcd, dir.path(), "openssl ec -in \"$ETCDCTL_KEY\" -out old.key"));
    let web = start_web(&etcd, &[&ca, &cert, &option("key", &old_key), "--etcd-quota-bytes=1"]).await;
    accepts_changes(&web).await;
    // The quota is that of etcd's metrics, not that of the option.
    eventually(SETTLE_DEADLINE, || async { metric(&web, "triton_etcd_quota_bytes").await > 2e9 }).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn password_works_across_restarts_of_etcd_and_changes_of_its_users() {
    let keys = EtcdCertificates::create();
    let jwt = format!("--auth-token=jwt,sign-method=ES256,ttl=3s,priv-key={}", keys.file("old.key").display());
    let convert = Command::new("openssl")
        .args(["ec", "-in", "client.key", "-out", "old.key"])
        .current_dir(keys.file(""))
        .output();
    assert!(convert.unwrap().status.success());
    let args = vec!["--bcrypt-cost=4".to_owned()];
    let mut etcd = Etcd::start_with(EtcdOptions { args, fsync: true, ..EtcdOptions::default() }).await;
    let temporary = tempfile::tempdir().unwrap();
    let dir = temporary.path();
    follow_guide(&etcd, dir, "user");
    let (user, password) = ("--etcd-user=tritontube", option("password", &dir.join("etcd.password")));
    let web = start_web(&etcd, &[user, &password, "--transcode-slots=0"]).await;
    follow_guide(&etcd, dir, "enable");
    accepts_changes(&web).await;
    eventually(SETTLE_DEADLINE, || has_finding(&web, "etcd-not-compacted")).await;

    let wrong = option("password", &dir.join("root.password"));
    let log = refusal(&etcd, dir, &[user, &wrong]);
    assert!(log.contains("etcd refuses the password"), "{log}");
    assert!(!log.contains(fs::read_to_string(dir.join("root.password")).unwrap().trim()));
    assert!(refusal(&etcd, dir, &[]).contains("etcd demands a user"));

    // The restart ends all tokens. The new kind expires, and ends with every change of the users.
    etcd.member(0).restart_with(jwt);
    accepts_changes(&web).await;
    let add_user = "etcdctl --user \"root:$(cat root.password)\" user add guest --interactive=false < root.password";
    assert!(shell(&etcd, dir, add_user));
    accepts_changes(&web).await;
    assert!(refusal(&etcd, dir, &["--etcd-user=guest", &wrong]).contains("needs a role in etcd"));
    tokio::time::sleep(Duration::from_secs(4)).await;
    accepts_changes(&web).await;
    assert!(!web.process.log().contains(fs::read_to_string(dir.join("etcd.password")).unwrap().trim()));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn dead_member_is_reported_until_it_returns_even_if_no_flag_names_it() {
    let mut etcd = Etcd::start_with(EtcdOptions { members: 3, ..EtcdOptions::default() }).await;
    let web = WebService::start(&["--metadata", &format!("etcd://{}", etcd.endpoints()[0])]).await;
    etcd.member(2).kill();
    eventually(SETTLE_DEADLINE, || has_finding(&web, "etcd-member-missing")).await;
    assert!(web.text("/metrics").await.contains("triton_etcd_members_answering 2\n"));
    etcd.member(2).restart();
    eventually(SETTLE_DEADLINE, || async { !has_finding(&web, "etcd-member-missing").await }).await;
}
