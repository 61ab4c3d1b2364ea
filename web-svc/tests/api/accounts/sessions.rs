//! Sessions and API tokens: how they begin, what they allow, and when they end.

use std::{path::Path, time::Duration};

use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::{Program, Site, clips};

use crate::{
    NO_ENCODING,
    support::{
        callers::{Caller, PASSWORD, People, cookie},
        test_app::{TestApp, service_log},
    },
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn wrong_passwords_are_limited_and_a_new_one_ends_other_sessions() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, viewer, .. } = People::set_up(&web).await;
    let session = |name: &str, password: &str| json!({"name": name, "password": password});
    let known_browser = async |name: &'static str| {
        let sign_in = anonymous.request(Method::POST, "/api/v1/session").json(&session(name, PASSWORD));
        let answer = sign_in.send().await.unwrap();
        let mut cookies = answer.headers().get_all("set-cookie").iter().map(|cookie| cookie.to_str().unwrap());
        let cookie = cookies.find(|cookie| cookie.starts_with("tritontube_browser=")).unwrap();
        anonymous.with(name, "cookie", cookie.split(';').next().unwrap().to_owned())
    };
    let [of_owner, of_viewer] = [known_browser("owner").await, known_browser("viewer").await];
    for attempt in 1..=10 {
        let wrong = session("owner", &format!("wrong {attempt}"));
        anonymous.send(Method::POST, "/api/v1/session", wrong, 401).await;
    }
    anonymous.send(Method::POST, "/api/v1/session", session("owner", PASSWORD), 429).await;
    of_viewer.send(Method::POST, "/api/v1/session", session("owner", PASSWORD), 429).await;
    of_owner.send(Method::POST, "/api/v1/session", session("owner", PASSWORD), 200).await;
    anonymous.send(Method::POST, "/api/v1/session", session("password in the wrong field", PASSWORD), 401).await;
    let log = service_log();
    let wrong: Vec<&str> = log.lines().filter(|line| line.contains("wrong password")).collect();
    assert!(wrong.len() == 11 && wrong[0].contains("owner"), "{log}");
    assert!(!log.contains("wrong field"), "{log}");

    let me = viewer.json("/api/v1/session").await["user"].clone();
    let me = format!("/api/v1/users/{}", me["id"].as_str().unwrap());
    let change = |current: &str| json!({"password": "another password", "current_password": current});
    viewer.send(Method::PATCH, &me, change("wrong"), 403).await;
    viewer.send(Method::PATCH, &me, json!({"role": "admin"}), 403).await;
    let answer = viewer.request(Method::PATCH, &me).json(&change(PASSWORD)).send().await.unwrap();
    assert_eq!(answer.status(), 200);
    let renewed = anonymous.with("viewer", "cookie", cookie(&answer));
    assert_eq!(viewer.json("/api/v1/session").await["user"], json!(null), "the old session");
    assert_eq!(renewed.json("/api/v1/session").await["user"]["name"], "viewer");

    admin.send(Method::PATCH, &me, json!({"disabled": true}), 200).await;
    assert_eq!(renewed.json("/api/v1/session").await["user"], json!(null));
    let admin_id = admin.json("/api/v1/session").await["user"]["id"].as_str().unwrap().to_owned();
    let admin_path = format!("/api/v1/users/{admin_id}");
    admin.send(Method::PATCH, &admin_path, json!({"role": "viewer"}), 409).await;
    assert_eq!(admin.status(Method::DELETE, &admin_path).await, 409, "the only administrator");
    assert_eq!(admin.status(Method::DELETE, &me).await, 204);
    let taken = json!({"name": "OWNER", "password": PASSWORD});
    admin.send(Method::POST, "/api/v1/users", taken, 409).await;
    let reused = json!({"name": "Viewer", "password": PASSWORD});
    admin.send(Method::POST, "/api/v1/users", reused, 201).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn token_allows_only_its_scopes() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, .. } = People::set_up(&web).await;
    let token = async |scopes: Value, name: &'static str| {
        let created = admin.send(Method::POST, "/api/v1/tokens", json!({"name": name, "scopes": scopes}), 201).await;
        let secret = created["secret"].as_str().unwrap().to_owned();
        let id = created["id"].as_str().unwrap().to_owned();
        (anonymous.with(name, "authorization", format!("Bearer {secret}")), id)
    };
    let (all, id) = token(json!(["read", "upload", "manage", "admin"]), "all").await;
    let (read, read_id) = token(json!(["read"]), "read").await;
    let (upload, _) = token(json!(["upload"]), "upload").await;
    let (manage, _) = token(json!(["manage"]), "manage").await;
    for (caller, nodes, upload_status) in [(&all, 200, 415), (&read, 403, 403), (&upload, 403, 415)] {
        assert_eq!(caller.status(Method::GET, "/api/v1/admin/nodes").await, nodes, "{}", caller.name);
        assert_eq!(caller.status(Method::POST, "/api/v1/videos").await, upload_status, "{}", caller.name);
    }
    let stronger = json!({"name": "stronger", "scopes": ["admin"]});
    read.send(Method::POST, "/api/v1/tokens", stronger.clone(), 403).await;
    assert_eq!(read.status(Method::GET, "/api/v1/tokens").await, 403);
    assert_eq!(read.status(Method::GET, "/api/v1/sessions").await, 403);
    assert_eq!(read.status(Method::DELETE, &format!("/api/v1/tokens/{id}")).await, 403, "another token");
    assert_eq!(read.status(Method::DELETE, &format!("/api/v1/tokens/{read_id}")).await, 204, "itself");
    assert_eq!(upload.status(Method::GET, "/api/v1/users?q=owner").await, 403);
    let found = manage.json("/api/v1/users?q=owner").await["items"][0].clone();
    assert_eq!((&found["name"], &found["role"]), (&json!("owner"), &json!("viewer")), "only names and groups");
    all.send(Method::POST, "/api/v1/tokens", stronger, 201).await;
    let text = admin.json("/api/v1/tokens").await.to_string();
    assert!(text.contains("\"all\"") && !text.contains("\"tt_") && !text.contains("hash"), "{text}");
    assert_eq!(admin.status(Method::DELETE, &format!("/api/v1/tokens/{id}")).await, 204);
    assert_eq!(all.status(Method::GET, "/api/v1/videos").await, 401, "a revoked token is an error, not anonymous");
    let other = anonymous.with("proxy", "authorization", "Basic YTpi".to_owned());
    assert_eq!(other.status(Method::GET, "/api/v1/videos").await, 200, "credentials for a proxy are not ours");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn people_see_where_they_are_signed_in_and_end_single_sessions() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, owner, .. } = People::set_up(&web).await;
    let firefox = format!("Mozilla/5.0 (Windows NT 10.0; rv:146.0) Gecko/20100101 Firefox/146.0 {}", "x".repeat(1000));
    let lost = anonymous.with("lost", "user-agent", firefox.clone()).sign_in("owner").await;

    let list = owner.json("/api/v1/sessions").await["items"].clone();
    let [new, old] = list.as_array().unwrap().as_slice() else { panic!("{list}") };
    assert_eq!((&new["current"], &old["current"]), (&json!(false), &json!(true)), "newest first: {list}");
    assert_eq!((&new["user_agent"], &old["user_agent"]), (&json!(firefox[..256]), &json!(null)));
    assert!(new["created_at"].as_str() > old["created_at"].as_str(), "{list}");

    let id = new["id"].as_str().unwrap();
    let owner_id = owner.json("/api/v1/session").await["user"]["id"].as_str().unwrap().to_owned();
    let thief = anonymous.with("thief", "cookie", format!("tritontube_session={owner_id}{id}"));
    assert_eq!(thief.json("/api/v1/session").await["user"], json!(null), "an id is no secret");

    let path = format!("/api/v1/sessions/{id}");
    assert_eq!(admin.status(Method::DELETE, &path).await, 404, "the session of somebody else");
    assert_eq!(lost.json("/api/v1/session").await["user"]["name"], "owner");
    assert_eq!(owner.status(Method::DELETE, &path).await, 204);
    assert_eq!(lost.json("/api/v1/session").await["user"], json!(null));
    assert_eq!(owner.json("/api/v1/sessions").await["items"], json!([old]), "the other session goes on");
    assert_eq!(owner.status(Method::DELETE, &path).await, 404, "it has ended already");
}

/// A person sends the heads of some requests, loses access, and then sends the bodies.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn request_fails_if_its_sender_loses_access_before_the_end() {
    let dir = tempfile::tempdir().unwrap();
    let clip = std::fs::read(clips::clip(dir.path(), "clip.mp4", 1, "160x90")).unwrap();
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, owner, creator, .. } = People::set_up(&web).await;
    let second = json!({"name": "second", "password": PASSWORD, "role": "admin"});
    let second = admin.send(Method::POST, "/api/v1/users", second, 201).await["id"].clone();
    let second_path = format!("/api/v1/users/{}", second.as_str().unwrap());
    let (former, thief) = (anonymous.sign_in("second").await, anonymous.sign_in("owner").await);

    let json_type = [("content-type", "application/json")];
    let begin = async |caller: &Caller, request: &str, body: Value| {
        caller.begin(request, &json_type, body.to_string().into_bytes()).await
    };
    let accomplice = json!({"name": "eve", "password": PASSWORD, "role": "admin"});
    let all_scopes = json!({"name": "backup", "scopes": ["read", "upload", "manage", "admin"]});
    let file = "--x\r\ncontent-disposition: form-data; name=\"file\"; filename=\"a.mp4\"\r\n\r\n";
    let form = [file.as_bytes(), &clip, b"\r\n--x--\r\n"];
    let (form, form_type) = (form.concat(), [("content-type", "multipart/form-data; boundary=x")]);
    let tus = ("tus-resumable", "1.0.0");
    let upload = creator.request(Method::POST, "/api/v1/uploads").header(tus.0, tus.1);
    let upload = upload.header("upload-length", clip.len()).send().await.unwrap();
    let upload = upload.headers()["location"].to_str().unwrap().to_owned();
    let chunk = [tus, ("upload-offset", "0"), ("content-type", "application/offset+octet-stream")];
    let refused = [
        begin(&former, "POST /api/v1/users", accomplice).await,
        begin(&former, &format!("PATCH {second_path}"), json!({"role": "admin", "disabled": false})).await,
        begin(&thief, "POST /api/v1/tokens", all_scopes).await,
        creator.begin("POST /api/v1/videos", &form_type, form.clone()).await,
        creator.begin(&format!("PATCH {upload}"), &chunk, clip).await,
    ];
    let accepted = owner.begin("POST /api/v1/videos", &form_type, form).await;

    let path_of = async |caller: &Caller| {
        format!("/api/v1/users/{}", caller.json("/api/v1/session").await["user"]["id"].as_str().unwrap())
    };
    admin.send(Method::PATCH, &second_path, json!({"role": "viewer", "disabled": true}), 200).await;
    let stolen = owner.json("/api/v1/sessions").await["items"][0]["id"].as_str().unwrap().to_owned();
    assert_eq!(owner.status(Method::DELETE, &format!("/api/v1/sessions/{stolen}")).await, 204);
    assert_eq!(admin.status(Method::DELETE, &path_of(&creator).await).await, 204);
    admin.send(Method::PATCH, &path_of(&owner).await, json!({"role": "admin"}), 200).await;

    // The service checks senders once per second.
    tokio::time::sleep(Duration::from_millis(1100)).await;
    for request in refused {
        assert_eq!(request.finish().await, 409);
    }
    assert_eq!(accepted.finish().await, 202, "more permissions are no reason to refuse an upload");
    let people = admin.json("/api/v1/users").await["items"].clone();
    let people = people.as_array().unwrap();
    assert!(people.iter().all(|person| person["name"] != "eve"), "{people:?}");
    assert!(people.iter().any(|person| person["id"] == second && person["disabled"] == true), "{people:?}");
    assert_eq!(owner.json("/api/v1/tokens").await["items"], json!([]));
    let videos = admin.json("/api/v1/videos?all=true").await["items"].clone();
    let complete = videos.as_array().unwrap().iter().filter(|video| video["state"] != "uploading");
    assert_eq!(complete.count(), 1, "{videos}");
    let upload = admin.request(Method::HEAD, &upload).header(tus.0, tus.1).send().await.unwrap();
    assert_eq!(upload.headers()["upload-offset"], "0");
}

/// Browsers drop the cookie of the session if they have not used TLS, except on the same machine.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sign_in_without_tls_is_refused_with_the_right_address() {
    let web = TestApp::start(&["--transcode-slots", "0", "--public-url", "https://videos.example.com"]).await;
    let anonymous = Caller::anonymous(&web.origin);
    for (host, expected) in [("192.0.2.7:8080", 403), ("127.0.0.1:8080", 401)] {
        let sign_in = anonymous.request(Method::POST, "/api/v1/session").header("host", host);
        let sign_in = sign_in.header("origin", format!("http://{host}"));
        let answer = sign_in.json(&json!({"name": "anna", "password": PASSWORD})).send().await.unwrap();
        assert_eq!(answer.status(), expected, "{host}");
        let names_address = answer.text().await.unwrap().contains("Open https://videos.example.com to sign in.");
        assert_eq!(names_address, expected == 403, "{host}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sign_in_page_opens_if_the_identity_provider_does_not_answer() {
    let args = ["--transcode-slots", "0", "--oidc-issuer", "http://127.0.0.1:9", "--oidc-client-id", "tritontube"];
    let web = TestApp::start(&args).await;
    let begin = Caller::anonymous(&web.origin).request(Method::GET, "/api/v1/session/oidc?next=/v/x&invitation=a");
    let answer = begin.send().await.unwrap();
    let expected = format!("{}/login?problem=unavailable&next=%2Fv%2Fx&invitation=a", web.origin);
    assert_eq!(answer.url().as_str(), expected);
}

/// Runs `tritonctl` with the home directory of one person. Returns what it printed, and true if it succeeded.
pub(crate) fn tritonctl(home: &Path, web: &Site, line: &str) -> (bool, String) {
    let output = home.join("output");
    std::fs::write(&output, "").unwrap();
    let program = Program::ours("tritonctl", output).args(line.split(' ')).env("TRITON_SERVER", &web.origin);
    let (status, text) = program.env("HOME", home).env("XDG_CONFIG_HOME", "").run(Duration::from_secs(60));
    (status.success(), text.trim().to_owned())
}

async fn revoke_all_tokens(person: &Caller) {
    for token in person.json("/api/v1/tokens").await["items"].as_array().unwrap() {
        let path = format!("/api/v1/tokens/{}", token["id"].as_str().unwrap());
        assert_eq!(person.status(Method::DELETE, &path).await, 204);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn tritonctl_acts_for_the_person_who_has_signed_in() {
    let home = tempfile::tempdir().unwrap();
    let web = TestApp::start(NO_ENCODING).await;
    let password = home.path().join("password");
    std::fs::write(&password, PASSWORD).unwrap();
    let with_password = format!("--password-file {}", password.display());
    let run = |line: &str| tritonctl(home.path(), &web, line);
    let ok = |line: &str| {
        let (is_done, text) = run(line);
        assert!(is_done, "{line}: {text}");
        text
    };
    let refused = run(&format!("user add ben {with_password}")).1;
    assert!(refused.contains("The first person must be an administrator"), "{refused}");
    ok(&format!("user add anna --role admin {with_password}"));
    assert_eq!(ok("whoami"), "Nobody is signed in.");
    assert!(!run("user list").0, "the installation is protected now");

    ok(&format!("login anna {with_password}"));
    assert!(ok("whoami").contains("anna"));
    ok(&format!("user add ben --role creator --group board {with_password}"));
    ok(&format!("login ben {with_password}"));
    assert!(ok("whoami").contains("ben"), "the earlier token still counts");
    assert!(ok(&format!("user export -o {}/own.zip", home.path().display())).contains("own.zip"));
    revoke_all_tokens(&Caller::anonymous(&web.origin).sign_in("ben").await).await;
    assert!(!run("whoami").0, "the saved token is revoked");
    ok(&format!("login anna {with_password}"));
    assert_eq!(ok("--json token list").matches("\"id\"").count(), 1, "the first login has left its token");
    ok("user set ben --group class-7b --quota 20G");
    let people = ok("user list");
    assert!(people.contains("class-7b") && !people.contains("board"), "{people}");
    assert!(ok(&format!("--json user export ben -o {}", home.path().display())).contains("data of ben.zip"));
    ok("user remove ben --erase-name --trash-videos");
    assert!(!ok("user list").contains("ben"));
    ok(&format!("user add cem {with_password}"));
    ok("user remove cem");
    assert!(ok("user invite --role creator").contains("/invite/"));

    ok("token create backup --scope read,upload --expires 30d");
    let tokens: Value = serde_json::from_str(&ok("--json token list")).unwrap();
    let backup = tokens["items"].as_array().unwrap().iter().find(|token| token["name"] == "backup").unwrap();
    ok(&format!("token revoke {}", backup["id"].as_str().unwrap()));
    assert!(!ok("token list").contains("backup"));

    let clip = clips::clip(home.path(), "clip.mp4", 1, "160x90");
    let upload = format!("--json video upload --no-wait --visibility private {}", clip.display());
    let video: Value = serde_json::from_str(&ok(&upload)).unwrap();
    let id = video["id"].as_str().unwrap();
    let link = ok(&format!("video share {id} --expires 7d --download {with_password}"));
    let open = link.replace(&format!("{}/s/", web.origin), "/api/v1/links/");
    let guest = Caller::anonymous(&web.origin);
    assert_eq!(guest.status(Method::GET, &format!("/api/v1/videos/{id}")).await, 404, "the video is not private");
    guest.send(Method::POST, &open, json!({}), 401).await;
    let shared = guest.send(Method::POST, &open, json!({"password": PASSWORD}), 200).await;
    assert!(shared["download"].is_null(), "the video is not encoded yet: {shared}");
    ok(&format!("video downloads {id} original"));
    let shared = guest.send(Method::POST, &open, json!({"password": PASSWORD}), 200).await;
    assert!(shared["download"].is_string(), "{shared}");

    ok("logout");
    assert_eq!(ok("whoami"), "Nobody is signed in.");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn doctor_mentions_an_unoptimised_build_only_on_a_site_with_accounts() {
    let home = tempfile::tempdir().unwrap();
    let web = TestApp::start(NO_ENCODING).await;
    let run = |line: &str| tritonctl(home.path(), &web, line).1;
    let trial = run("doctor");
    assert!(trial.contains("Version") && !trial.contains("not optimised"), "{trial}");

    let password = home.path().join("password");
    std::fs::write(&password, PASSWORD).unwrap();
    run(&format!("user add anna --role admin --password-file {}", password.display()));
    run(&format!("login anna --password-file {}", password.display()));
    let site = run("doctor");
    assert_eq!(site.contains("not optimised"), env!("OPT_LEVEL") == "0", "{site}");
}
