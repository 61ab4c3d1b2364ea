//! The proxy configurations of the manual, with the real Caddy and nginx.

use std::time::Duration;

use reqwest::Method;
use triton_testkit::{Program, WebService, eventually, free_port};

use crate::support::callers::Caller;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn installation_is_closed_for_requests_through_a_proxy_on_the_same_machine() {
    let web = WebService::start(&["--transcode-slots", "0"]).await;
    let dir = tempfile::tempdir().unwrap();
    let proxy = format!("http://127.0.0.1:{}", free_port());
    let service = web.origin.strip_prefix("http://").unwrap();
    let site = documented("caddyfile", &[("videos.example.com", &proxy), ("127.0.0.1:8080", service)]);
    let config = dir.path().join("Caddyfile");
    std::fs::write(&config, format!("{{\n admin off\n auto_https off\n}}\n{site}")).unwrap();
    let mut caddy = Program::at("caddy", dir.path().join("log"))
        .args(["run", "--adapter", "caddyfile", "--config"])
        .arg(&config)
        .env("HOME", dir.path())
        .env("XDG_DATA_HOME", dir.path())
        .start();
    caddy.wait_ready(&format!("{proxy}/readyz"), Duration::from_secs(30)).await;
    let (direct, stranger) = (Caller::anonymous(&web.origin), Caller::anonymous(&proxy));
    assert_eq!(direct.json("/api/v1/session").await["open"], true);
    assert_eq!(stranger.json("/api/v1/session").await["open"], false);
    assert_eq!(stranger.status(Method::POST, "/api/v1/uploads").await, 412, "the protocol's version is missing");
    assert_eq!(stranger.status(Method::POST, "/api/v1/videos").await, 401);
    assert_eq!(stranger.status(Method::GET, "/api/v1/admin/metadata").await, 401);
    assert_eq!(direct.status(Method::GET, "/metrics").await, 200);
    assert_eq!(stranger.status(Method::GET, "/metrics").await, 401);
}

/// Browsers send the address of a guest's page as the referrer of each request that the page makes.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn access_log_of_the_documented_nginx_contains_no_share_links() {
    let web = WebService::start(&["--transcode-slots", "0"]).await;
    let dir = tempfile::tempdir().unwrap();
    let (path, log) = (dir.path().display(), dir.path().join("access.log"));
    let address = format!("127.0.0.1:{}", free_port());
    let site = documented(
        "nginx",
        &[
            ("127.0.0.1:8080", web.origin.strip_prefix("http://").unwrap()),
            ("443 ssl", &address),
            ("ssl_certificate ", "# "),
            ("ssl_certificate_key ", "# "),
            ("/var/log/nginx/tritontube.log", log.to_str().unwrap()),
        ],
    );
    let temp_paths =
        ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(|name| format!("{name}_temp_path {path}/{name};"));
    let config = format!(
        "daemon off; master_process off; pid {path}/pid; error_log {path}/error.log;\nevents {{}}\nhttp {{\n{}\n{site}\n}}",
        temp_paths.join("\n")
    );
    let file = dir.path().join("nginx.conf");
    std::fs::write(&file, config).unwrap();
    let mut nginx = Program::at("nginx", dir.path().join("log")).arg("-p").arg(dir.path()).arg("-c").arg(&file).start();
    let proxy = format!("http://{address}");
    nginx.wait_ready(&format!("{proxy}/readyz"), Duration::from_secs(30)).await;

    let guest = Caller::anonymous(&proxy);
    let token = "0123456789abcdef0123456789abcdef";
    let page = format!("{proxy}/s/{token}");
    for (method, path) in [
        (Method::GET, format!("/s/{token}")),
        (Method::GET, "/theme.js".to_owned()),
        (Method::POST, format!("/api/v1/links/{token}")),
    ] {
        guest.request(method, &path).header("referer", &page).send().await.unwrap();
    }
    let lines = || std::fs::read_to_string(&log).unwrap();
    eventually(Duration::from_secs(10), || async { lines().contains(" POST 4") }).await;
    assert!(lines().lines().count() > 3 && !lines().contains(token), "{}", lines());
}

/// The configuration of a proxy in the guide, with other values.
fn documented(language: &str, values: &[(&str, &str)]) -> String {
    let guide = include_str!("../../../../docs/run/security.md");
    let (_, rest) = guide.split_once(&format!("```{language}\n")).unwrap();
    let (file, _) = rest.split_once("```").unwrap();
    values.iter().fold(file.to_owned(), |file, (documented, value)| {
        assert!(file.contains(documented), "{documented} is not in {file}");
        file.replace(documented, value)
    })
}
