//! Mail, with aiosmtpd as the server.

mod accounts_by_mail;
mod delivery;
mod notices_by_mail;
mod providers;

use std::ffi::OsString;

use reqwest::Method;
use serde_json::{Value, json};
use tempfile::TempDir;
use triton_testkit::{Process, Program, eventually, free_port};

use crate::{
    SETTLE_DEADLINE,
    support::{
        callers::{Caller, PASSWORD},
        test_app::TestApp,
    },
};

const PUBLIC_URL: &str = "http://videos.test";
const FROM: &str = "--mail-from=tube@school.example";

struct MailServer {
    process: Process,
    port: u16,
    dir: TempDir,
}

impl MailServer {
    /// `secure` is empty, or has the certificate, its key and the password.
    async fn start(secure: &[OsString]) -> Self {
        let (dir, port, root) = (tempfile::tempdir().unwrap(), free_port(), env!("CARGO_MANIFEST_DIR"));
        let program = Program::at(format!("{root}/../.run/checkers/bin/python"), dir.path().join("log"));
        let program = program.arg(format!("{root}/tests/system/mail/server.py")).arg(port.to_string());
        let process = program.arg(dir.path().join("mails")).args(secure).start();
        eventually(SETTLE_DEADLINE, async || process.log().contains("listening")).await;
        Self { process, port, dir }
    }

    /// The arguments of a web service that uses this server.
    fn arguments(&self) -> [String; 4] {
        let url = format!("--smtp-url=smtp://127.0.0.1:{}", self.port);
        [url, FROM.to_owned(), format!("--public-url={PUBLIC_URL}"), "--transcode-slots=0".to_owned()]
    }

    /// Starts a web service, and returns its administrator, too.
    async fn with_app(&self) -> (TestApp, Caller) {
        let web = TestApp::start(&self.arguments().each_ref().map(String::as_str)).await;
        let admin = first_admin(&web.origin, crate::support::test_app::service_log).await;
        (web, admin)
    }

    fn mails(&self) -> Vec<Value> {
        let lines = std::fs::read_to_string(self.dir.path().join("mails")).unwrap_or_default();
        lines.lines().filter_map(|line| serde_json::from_str(line).ok()).collect()
    }

    fn mails_to(&self, name: &str) -> Vec<Value> {
        self.mails().into_iter().filter(|mail| mail["to"] == address(name)).collect()
    }

    /// Waits for a person's mail with this number, counted from 1.
    async fn mail(&self, name: &str, number: usize) -> Value {
        eventually(SETTLE_DEADLINE, async || self.mails_to(name).len() >= number).await;
        self.mails_to(name).swap_remove(number - 1)
    }
}

fn address(name: &str) -> String {
    format!("{name}@school.example")
}

async fn invite(admin: &Caller, name: &str) {
    admin.send(Method::POST, "/api/v1/invitations", json!({"email": address(name)}), 201).await;
}

/// The token of the link to this page in a mail.
fn token(mail: &Value, page: &str) -> String {
    let start = format!("{PUBLIC_URL}/{page}/");
    let token = mail["plain"].as_str().unwrap().lines().find_map(|line| line.strip_prefix(&start));
    token.unwrap_or_else(|| panic!("no link to {page}: {mail}")).to_owned()
}

/// With a public URL, the setup needs the code from the log.
async fn first_admin(origin: &str, log: impl Fn() -> String) -> Caller {
    eventually(SETTLE_DEADLINE, async || log().contains("#token=")).await;
    let code: String = log().split("#token=").nth(1).unwrap().chars().take(32).collect();
    let anonymous = Caller::anonymous(origin);
    anonymous
        .send(Method::POST, "/api/v1/setup", json!({"name": "admin", "password": PASSWORD, "token": code}), 201)
        .await;
    anonymous.sign_in("admin").await
}

/// Creates a member of the group 7b with an address and these settings. Returns the person's path.
async fn add_pupil(admin: &Caller, name: &str, settings: Value) -> String {
    let new = json!({"name": name, "password": PASSWORD, "email": address(name), "groups": ["7b"]});
    let user = admin.send(Method::POST, "/api/v1/users", new, 201).await;
    let path = format!("/api/v1/users/{}", user["id"].as_str().unwrap());
    admin.send(Method::PATCH, &path, settings, 200).await;
    path
}

async fn until_outbox_is_empty(web: &TestApp) {
    eventually(SETTLE_DEADLINE, async || web.running().store().waiting_messages("mail").await.unwrap().0 == 0).await;
}
