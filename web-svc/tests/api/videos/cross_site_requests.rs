//! Protection against web pages of other sites, even if the user's browser can reach the service.

use std::{fmt::Write as _, time::Duration};

use reqwest::{Method, RequestBuilder};
use serde_json::{Value, json};
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::TcpStream,
};
use triton_testkit::{Site, clips};

use crate::{NO_ENCODING, support::test_app::TestApp};

/// The headers that a current browser adds to a request caused by a page of another site.
pub(crate) const CROSS_SITE: [(&str, &str); 2] = [("origin", "https://evil.example"), ("sec-fetch-site", "cross-site")];

pub(crate) fn http() -> reqwest::Client {
    reqwest::Client::builder().no_proxy().timeout(Duration::from_secs(60)).build().unwrap()
}

pub(crate) fn with(request: RequestBuilder, headers: &[(&str, &str)]) -> RequestBuilder {
    headers.iter().fold(request, |request, (name, value)| request.header(*name, *value))
}

pub(crate) async fn status(request: RequestBuilder) -> u16 {
    request.send().await.unwrap().status().as_u16()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn pages_of_other_sites_cannot_change_anything() {
    let web = TestApp::start(NO_ENCODING).await;
    let (http, at) = (http(), |path: &str| format!("{}{path}", web.origin));
    let document: Value = serde_json::from_str(&web.text("/openapi.json").await).unwrap();
    let mut operation_count = 0;
    for (path, operations) in document["paths"].as_object().unwrap() {
        let path = path.replace("{id}", "AAAAAAAAAAAAAAAAAAAAAA").replace("{language}", "en");
        for method in operations.as_object().unwrap().keys().map(|name| name.to_uppercase()) {
            let method: Method = method.parse().unwrap();
            // Players on other sites report views. The tests of the statistics show that no cookie comes with them.
            if matches!(method, Method::GET | Method::HEAD | Method::OPTIONS)
                || ["/media/AAAAAAAAAAAAAAAAAAAAAA/played", "/media/experience"].contains(&path.as_str())
                // Learning platforms post these forms. The tests of launches show that they are bound to the browser.
                || ["/lti/login", "/lti/launch"].contains(&path.as_str())
            {
                continue;
            }
            operation_count += 1;
            for headers in [&CROSS_SITE[..], &CROSS_SITE[..1], &[("origin", "null")]] {
                let request = http.request(method.clone(), at(&path)).header("tus-resumable", "1.0.0");
                assert_eq!(status(with(request, headers)).await, 403, "{method} {path} {headers:?}");
            }
        }
    }
    assert!(operation_count > 15, "the document has only {operation_count} operations");

    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 1, "160x90");
    let form = async || reqwest::multipart::Form::new().file("file", &clip).await.unwrap();
    let upload = |form| http.post(at("/api/v1/videos")).multipart(form);
    assert_eq!(status(with(upload(form().await), &CROSS_SITE)).await, 403);
    assert_eq!(web.videos().await.len(), 0);
    let own = [("origin", web.origin.as_str()), ("sec-fetch-site", "same-origin")];
    assert_eq!(status(with(upload(form().await), &own)).await, 202, "the service's own page");
    assert_eq!(status(upload(form().await)).await, 202, "curl");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn other_sites_cannot_embed_pages_in_a_frame() {
    let web = TestApp::start(NO_ENCODING).await;
    for path in ["/", "/docs/", "/openapi.json", "/api/v1/videos", "/api/v1/nothing", "/healthz"] {
        let answer = http().get(format!("{}{path}", web.origin)).send().await.unwrap();
        let policy = answer.headers()["content-security-policy"].to_str().unwrap();
        assert!(policy.contains("frame-ancestors 'self'"), "{path}: {policy}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn metadata_import_refuses_form_media_types() {
    let web = TestApp::start(NO_ENCODING).await;
    let url = format!("{}/api/v1/admin/metadata?without_nodes=true", web.origin);
    let export = web.text("/api/v1/admin/metadata").await;
    for media_type in ["text/plain", "application/x-www-form-urlencoded", "multipart/form-data; boundary=a"] {
        let request = http().post(&url).header("content-type", media_type).body(export.clone());
        assert_eq!(status(request).await, 415, "{media_type}");
    }
    let request = || http().post(&url).header("content-type", "application/x-ndjson").body(export.clone());
    assert_eq!(status(with(request(), &CROSS_SITE)).await, 403);
    assert_eq!(status(request()).await, 200);
}

/// Replaces the records of an export.
fn export_with(export: &str, records: &[(String, Value)]) -> String {
    let mut file = format!("{}\n", export.lines().next().unwrap());
    for (key, value) in records {
        writeln!(file, "{}", json!({"key": key, "value": value})).unwrap();
    }
    let blake3 = triton_api::BlobHash::of(file.as_bytes()).to_string();
    writeln!(file, "{}", json!({"records": records.len(), "blake3": blake3})).unwrap();
    file
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn implausible_imported_records_are_refused() {
    let web = TestApp::start(NO_ENCODING).await;
    let dir = tempfile::tempdir().unwrap();
    let existing = web.upload(&clips::clip(dir.path(), "clip.mp4", 1, "160x90")).await.id;
    let (id, time) = ("AZkAAAAAcACAAAAAAAAAAQ", "2026-01-02T03:04:05Z");
    let trash = |id: &str, parts: u64, renditions: &[&str], segments: u32| {
        json!({"v": 1, "video_id": id, "generation": 0, "parts": parts, "renditions": renditions, "segments": segments,
            "not_before": time})
    };
    let video = |id: &str, len_bytes: u64, generation: u32| {
        json!({"v": 1, "id": id, "title": "t", "description": "", "visibility": "public", "state": "uploading",
            "created_at": time, "original": {"len_bytes": len_bytes, "file_name": "f"}, "generation": generation})
    };
    let upload = json!({"v": 1, "id": id, "kind": "single", "state": "open", "len_bytes": u64::MAX, "offset_bytes": 0,
        "token": 1, "touched_at": time, "expires_at": time});
    let track = json!({"v": 1, "position": 0, "name": "360p", "codecs": "c", "timescale": 0, "segments": [[1, 1]],
        "kind": {"name": "audio", "language": null, "title": null}});
    let export = web.text("/api/v1/admin/metadata").await;
    let url = format!("{}/api/v1/admin/metadata?without_nodes=true", web.origin);
    let import = async |key: String, value: Value| {
        let body = export_with(&export, &[(key, value)]);
        let answer = http().post(&url).header("content-type", "application/x-ndjson").body(body).send().await.unwrap();
        (answer.status().as_u16(), answer.text().await.unwrap())
    };
    for (key, value) in [
        (format!("trash/{id}/0"), trash(id, 1_000_000_000_000_000, &[], 0)),
        (format!("trash/{id}/0"), trash(id, 0, &["360p"; 9], u32::MAX)),
        (format!("trash/{id}/0"), trash(&existing.to_string(), 1, &[], 0)),
        (format!("trash/{existing}/0"), trash(&existing.to_string(), 1, &[], 0)),
        (format!("video/{id}"), video(id, u64::MAX, 0)),
        (format!("video/{id}"), video(id, 1, u32::MAX)),
        (format!("video/{id}"), video(&existing.to_string(), 1, 1)),
        (format!("upload/{id}"), upload),
        (format!("track/{id}/1/000"), track),
    ] {
        let (status, problem) = import(key.clone(), value.clone()).await;
        assert!(status == 422 && problem.contains("cannot be right"), "{key} {value}: {status} {problem}");
    }
    let (status, report) = import(format!("trash/{id}/0"), trash(id, 3, &[], 0)).await;
    assert_eq!(status, 200, "{report}");
    assert_eq!(web.videos().await.len(), 1);
    let original = format!("{}/api/v1/videos/{existing}/download", web.origin);
    assert_eq!(self::status(http().get(original)).await, 200);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unknown_host_names_are_refused() {
    let web = TestApp::start(&["--x264-preset", "ultrafast"]).await;
    let id = web.video().create().await;
    let master = web.text(&format!("/media/{id}/master.m3u8")).await;
    let playlist = master.lines().find(|line| !line.is_empty() && !line.starts_with('#')).unwrap();
    let folder = playlist.rsplit_once('/').unwrap().0;
    let segment = format!("/media/{id}/{folder}/seg-00001.m4s");
    // After two requests, the segment is cached and answered before routing.
    web.text(&segment).await;
    web.text(&segment).await;

    let forged = [("x-forwarded-for", "1.2.3.4"), ("x-forwarded-proto", "https"), ("forwarded", "host=127.0.0.1")];
    let node = web.node_url.as_str();
    // A node answers to its own names as well, but only to signed requests.
    for (origin, path, expected) in [
        (web.origin.as_str(), "/", 200),
        (&web.origin, "/api/v1/videos", 200),
        (&web.origin, "/api/v1/videos?limit=1", 200),
        (&web.origin, &segment, 200),
        (&web.origin, "/docs/", 200),
        (node, "/v1/node", 401),
        (node, &format!("/v1/blobs/v/{id}/0/original-000000"), 401),
    ] {
        let get = |host: &str| http().get(format!("{origin}{path}")).header("host", host);
        for host in ["rebind.test", "Rebind.Test.:8080", "127.0.0.1.rebind.test"] {
            let answer = get(host).send().await.unwrap();
            assert_eq!(answer.status(), 421, "{origin}{path} as {host}");
            let problem: Value = answer.json().await.unwrap();
            assert_eq!(problem["type"], "urn:tritontube:problem:misdirected", "{problem}");
        }
        assert_eq!(status(with(get("rebind.test"), &forged)).await, 421, "any page can set these headers");
        for host in ["localhost", "127.0.0.1:1", "[::1]:8080", "laptop", "laptop.local"] {
            assert_eq!(status(get(host)).await, expected, "{origin}{path} as {host}");
        }
    }
    let delete = http().delete(format!("{}/api/v1/videos/{id}", web.origin)).header("host", "rebind.test");
    assert_eq!(status(delete).await, 421);
    for path in ["/healthz", "/readyz", "/livez", "/trafficz", "/metrics"] {
        assert_eq!(status(http().get(format!("{}{path}", web.origin)).header("host", "lb.example.com")).await, 200);
    }
}

/// Sends a raw request, and returns the status line of the response.
async fn send_raw(web: &Site, request: &str) -> String {
    let mut connection = TcpStream::connect(web.origin.strip_prefix("http://").unwrap()).await.unwrap();
    connection.write_all(request.as_bytes()).await.unwrap();
    let mut answer = Vec::new();
    connection.read_to_end(&mut answer).await.unwrap();
    String::from_utf8_lossy(&answer).split("\r\n").next().unwrap_or_default().to_owned()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn host_name_is_checked_in_all_forms_of_a_request() {
    let web = TestApp::start(NO_ENCODING).await;
    let list = "/api/v1/videos";
    for (head, status) in [
        (format!("GET http://rebind.test{list} HTTP/1.1\r\nhost: 127.0.0.1\r\nconnection: close"), "421"),
        (format!("GET http://127.0.0.1{list} HTTP/1.1\r\nhost: rebind.test\r\nconnection: close"), "421"),
        (format!("GET {list} HTTP/1.1\r\nhost: 127.0.0.1\r\nhost: rebind.test\r\nconnection: close"), "400"),
        (format!("GET {list} HTTP/1.0\r\nhost: rebind.test"), "421"),
        (format!("GET {list} HTTP/1.0"), "200"),
        (format!("GET http://127.0.0.1{list} HTTP/1.1\r\nhost: 127.0.0.1\r\nconnection: close"), "200"),
    ] {
        let line = send_raw(&web, &format!("{head}\r\n\r\n")).await;
        assert!(line.contains(status), "{head:?}: {line}");
    }
}
