//! Administrators choose the name and the look of the site, and the audience of new uploads.

use std::{path::Path, process::Command};

use base64::{Engine as _, engine::general_purpose::STANDARD};
use reqwest::{Method, multipart::Form};
use serde_json::{Value, json};
use triton_records::RecordKey;
use triton_testkit::{Site, clips, eventually};

use crate::{
    NO_ENCODING, READY_DEADLINE,
    support::{
        callers::{Caller, People},
        test_app::TestApp,
    },
};

const SITE: &str = "/api/v1/site";
const LOGO: &str = "/api/v1/site/logo";

async fn start() -> (TestApp, Caller) {
    let web = TestApp::start(NO_ENCODING).await;
    let local = Caller::anonymous(&web.origin);
    (web, local)
}

fn defaults() -> Value {
    json!({"name": "TritonTube", "accent": null, "logo": null, "legal_url": null, "default_visibility": null,
        "has_about": false, "allow_channels": true, "allow_indexing": true, "show_views": false})
}

fn picture(dir: &Path, name: &str, graph: &str) -> Vec<u8> {
    let file = dir.join(name);
    clips::generate(&file, &["-f", "lavfi", "-i", graph, "-frames:v", "1"]);
    std::fs::read(file).unwrap()
}

async fn put_logo(caller: &Caller, picture: Vec<u8>, expected: u16) -> Value {
    let answer = caller.request(Method::PUT, LOGO).body(picture).send().await.unwrap();
    let (status, body) = (answer.status(), answer.json::<Value>().await.unwrap());
    assert_eq!(status, expected, "{body}");
    body
}

/// The red, green, blue and alpha values of a picture.
fn pixels(dir: &Path, png: &[u8]) -> Vec<u8> {
    let file = dir.join("served.png");
    std::fs::write(&file, png).unwrap();
    let mut ffmpeg = Command::new("ffmpeg");
    ffmpeg.arg("-i").arg(file).args(["-pix_fmt", "rgba", "-f", "rawvideo", "-"]).output().unwrap().stdout
}

/// The value of an exported record.
async fn exported(web: &Site, key: &RecordKey) -> Option<Value> {
    let export = web.text("/api/v1/admin/metadata").await;
    let mut lines = export.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    lines.find(|line| line["key"] == key.as_str()).map(|line| line["value"].clone())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn settings_appear_in_pages_previews_and_the_list_of_changes() {
    let dir = tempfile::tempdir().unwrap();
    let (web, _) = start().await;
    let People { anonymous, admin, owner, .. } = People::of(&web).await;
    assert_eq!(anonymous.json(SITE).await, defaults());
    // A video without a poster shows the logo.
    let id = owner.upload(&clips::clip(dir.path(), "clip.mp4", 1, "160x90"), "public").await;

    let patch = json!({"name": " \"><b>Sea & Sky ", "accent": "#FFEE00", "legal_url": "https://example.org/a b"});
    admin.send(Method::PATCH, SITE, patch.clone(), 200).await;
    admin.send(Method::PATCH, SITE, patch, 200).await;
    let site = put_logo(&admin, picture(dir.path(), "logo.jpg", "color=red:s=64x32"), 200).await;
    let url = site["logo"]["url"].as_str().unwrap();
    let expected = json!({"name": "\"><b>Sea & Sky", "accent": "#ffee00", "legal_url": "https://example.org/a%20b",
        "logo": {"url": url, "width": 64, "height": 32}, "default_visibility": null,
        "has_about": false, "allow_channels": true, "allow_indexing": true, "show_views": false});
    assert_eq!(anonymous.json(SITE).await, expected);

    let name = "&quot;&gt;&lt;b&gt;Sea &amp; Sky";
    for (path, title) in [("/login".to_owned(), name.to_owned()), (format!("/v/{id}"), format!("clip – {name}"))] {
        let page = web.text(&path).await;
        for tag in [
            format!("<title>{title}</title>"),
            format!("<meta property=\"og:site_name\" content=\"{name}\" />"),
            format!("<meta property=\"og:image\" content=\"{}{url}\" />", web.origin),
            format!("<link rel=\"icon\" href=\"{url}\" />"),
            "<meta name=\"theme-color\" content=\"#ffee00\" />".to_owned(),
        ] {
            assert!(page.contains(&tag), "{tag} in {page}");
        }
        assert!(!page.contains("<b>") && page.matches("rel=\"icon\"").count() == 1, "{page}");
    }
    let player = anonymous.json(&format!("/oembed?url={}/v/{id}", web.origin)).await;
    assert_eq!(player["provider_name"], expected["name"]);

    admin.send(Method::PATCH, SITE, json!({"name": null, "accent": null, "legal_url": null}), 200).await;
    assert_eq!(admin.send(Method::DELETE, LOGO, json!(null), 200).await, defaults());
    assert_eq!(anonymous.status(Method::GET, url).await, 404);

    let list = admin.json("/api/v1/activity").await;
    let changes = list["site_changes"].as_array().unwrap().iter();
    let changes: Vec<Value> = changes.map(|change| json!([change["who"], change["settings"]])).collect();
    let (logo, texts) = (json!(["admin", ["logo"]]), json!(["admin", ["name", "accent", "legal_url"]]));
    assert_eq!(changes, [logo.clone(), texts.clone(), logo, texts], "a request that changes nothing is not listed");
    assert!(list["items"].as_array().unwrap().iter().all(|item| item["kind"] == "person-added"), "{list}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn invalid_values_are_refused_and_change_nothing() {
    let (_web, local) = start().await;
    let address = |len_bytes: usize| format!("https://example.org/{}", "a".repeat(len_bytes - 20));
    let invalid: [(&str, &[&str]); 3] = [
        ("name", &["", " ", "two\nlines", &"é".repeat(65)]),
        ("accent", &["red", "#fff", "0a6f77", "#0a6f7g", "#0a6f77;}", "#ééé"]),
        (
            "legal_url",
            &["javascript://%0aalert(1)", "//example.org", "https://", "https://a:b@example.org", &address(2001)],
        ),
    ];
    for (setting, values) in invalid {
        for value in values {
            local.send(Method::PATCH, SITE, json!({setting: value, "default_visibility": "private"}), 422).await;
        }
    }
    assert_eq!(local.json(SITE).await, defaults());
    local.send(Method::PATCH, SITE, json!({"name": "é".repeat(64), "legal_url": address(2000)}), 200).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn logo_is_encoded_again_and_keeps_its_transparency() {
    let dir = tempfile::tempdir().unwrap();
    let (web, local) = start().await;
    let mut png = picture(dir.path(), "logo.png", "color=white:s=334x200,format=rgba,pad=1200:400:101:101:black@0");
    png.extend(b"a secret note");
    let site = put_logo(&local, png.clone(), 200).await;
    assert_eq!([&site["logo"]["width"], &site["logo"]["height"]], [387, 129]);
    let answer = local.request(Method::GET, site["logo"]["url"].as_str().unwrap()).send().await.unwrap();
    let headers = ["content-type", "x-content-type-options", "cache-control"].map(|name| &answer.headers()[name]);
    assert_eq!(headers, ["image/png", "nosniff", "public, max-age=31536000, immutable"]);
    let served = answer.bytes().await.unwrap();
    assert!(!String::from_utf8_lossy(&served).contains("secret"));
    let pixels = pixels(dir.path(), &served);
    assert!([0, 255].iter().all(|alpha| pixels.chunks(4).any(|pixel| pixel[3] == *alpha)));
    assert!(pixels.chunks(4).all(|pixel| pixel[3] < 32 || pixel[0] > 230), "the white logo has a dark edge");

    let svg = put_logo(&local, b"<?xml version='1.0'?>\n<svg onload='alert(1)'/>".to_vec(), 415).await;
    assert!(svg["detail"].as_str().unwrap().starts_with("SVG pictures are refused"), "{svg}");
    for unreadable in [Vec::new(), b"GIF89a".to_vec(), png[..40].to_vec()] {
        put_logo(&local, unreadable, 422).await;
    }
    png.resize((2 << 20) + 1, 0);
    put_logo(&local, png, 413).await;
    assert_eq!(local.json(SITE).await, site);

    let thin = put_logo(&local, picture(dir.path(), "thin.webp", "color=red:s=4000x2"), 200).await;
    assert_eq!([&thin["logo"]["width"], &thin["logo"]["height"]], [512, 1]);
    // Noise does not compress, so it makes the largest record.
    let noise =
        "nullsrc=s=224x224,format=gbrap,geq=r='random(0)*255':g='random(0)*255':b='random(0)*255':a='random(0)*255'";
    put_logo(&local, picture(dir.path(), "noise.png", noise), 200).await;
    let record = exported(&web, &RecordKey::site_logo()).await.unwrap();
    assert_eq!(STANDARD.decode(record["png"].as_str().unwrap()).unwrap(), local.get(LOGO).await.1);
    assert!(record.to_string().len() < 280_000);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn uploads_that_name_no_audience_get_that_of_the_site() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 1, "160x90");
    let (web, _) = start().await;
    let People { admin, owner, .. } = People::of(&web).await;
    let form = async |query: &str| {
        let form = Form::new().file("file", &clip).await.unwrap();
        let answer = owner.request(Method::POST, &format!("/api/v1/videos{query}")).multipart(form).send().await;
        answer.unwrap().json::<Value>().await.unwrap()["visibility"].clone()
    };
    // No byte of these uploads arrives.
    let resumable = async |query: &str| {
        let request = owner.request(Method::POST, &format!("/api/v1/uploads{query}")).header("tus-resumable", "1.0.0");
        let answer = request.header("upload-length", 10).send().await.unwrap();
        let path = answer.headers()["location"].to_str().unwrap().replace("uploads", "videos");
        owner.json(&path).await["visibility"].clone()
    };
    assert_eq!([form("").await, resumable("").await], ["private"; 2]);
    admin.send(Method::PATCH, SITE, json!({"default_visibility": "internal"}), 200).await;
    assert_eq!([form("").await, resumable("").await], ["internal"; 2]);
    assert_eq!([form("?visibility=public").await, resumable("?visibility=public").await], ["public"; 2]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn form_is_restricted_from_its_first_byte_also_without_accounts() {
    let dir = tempfile::tempdir().unwrap();
    let clip = clips::clip(dir.path(), "clip.mp4", 1, "160x90");
    let (_web, local) = start().await;
    local.send(Method::PATCH, SITE, json!({"default_visibility": "public"}), 200).await;
    let (resume, resumed) = tokio::sync::oneshot::channel::<()>();
    let upload = local.upload_slowly(&clip, "unlisted", async { resumed.await.unwrap() });
    let visibility = async || local.json("/api/v1/videos?all=true").await["items"][0]["visibility"].clone();
    let meanwhile = async {
        eventually(READY_DEADLINE, async || !visibility().await.is_null()).await;
        assert_eq!(visibility().await, "private");
        resume.send(()).unwrap();
    };
    assert_eq!(tokio::join!(upload, meanwhile).0, 202);
    assert_eq!(visibility().await, "unlisted");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn imported_records_are_checked_again_and_keep_unknown_fields() {
    let (web, local) = start().await;
    let mut record = json!({"v": 1, "name": 7, "accent": "red;}", "legal_url": "javascript:alert(1)",
        "logo": {"version": "\"><script>", "width": 1, "height": 1}, "default_visibility": "staff", "motto": {"en": "Hi"}});
    web.put_record(RecordKey::site_settings(), record.clone()).await;
    web.put_record(RecordKey::site_logo(), json!({"v": 1, "png": STANDARD.encode("<svg/>")})).await;
    let mut expected = defaults();
    expected["default_visibility"] = "private".into();
    assert_eq!(local.json(SITE).await, expected);
    assert_eq!(local.status(Method::GET, LOGO).await, 404);

    local.send(Method::PATCH, SITE, json!({"name": "Sea"}), 200).await;
    record["name"] = "Sea".into();
    assert_eq!(exported(&web, &RecordKey::site_settings()).await, Some(record));
}
