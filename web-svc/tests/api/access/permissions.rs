//! Every operation of the API document, for every kind of caller.

use reqwest::{Method, StatusCode};
use serde_json::{Value, json};
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::TcpStream,
};

use super::operation_table::{Access, access};
use crate::{
    NO_ENCODING,
    api::accounts::many_people::user_id,
    support::{
        callers::{Caller, People},
        test_app::TestApp,
    },
};

/// The expected status for a stranger to the private video, or `None` if the request gets past the permissions.
fn refusal(access: Access, caller: &Caller) -> Option<StatusCode> {
    let is_revoked = caller.name == "revoked token";
    let is_anonymous = is_revoked || matches!(caller.name, "anonymous" | "expired session");
    let sign_in = is_anonymous.then_some(StatusCode::UNAUTHORIZED);
    match access {
        Access::Everybody => None,
        // The program has to notice that its token has ended.
        Access::OfVideo | Access::OfCollection if is_revoked => sign_in,
        Access::OfVideo | Access::OfCollection | Access::Media => Some(StatusCode::NOT_FOUND),
        Access::Caches => Some(StatusCode::FORBIDDEN),
        Access::SignedIn => sign_in,
        Access::Uploaders | Access::Oneself | Access::Launches | Access::GroupLeaders | Access::Admins => {
            let is_allowed = matches!(
                (access, caller.name),
                (Access::Uploaders, "creator" | "leader") | (Access::GroupLeaders, "leader")
            );
            sign_in.or((!is_allowed).then_some(StatusCode::FORBIDDEN))
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_operation_refuses_callers_without_permission() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, owner, creator, viewer } = People::of(&web).await;
    let id = web.video().of(&owner).visibility("private").create().await;
    let collection = owner.send(Method::POST, "/api/v1/collections", json!({"title": "clips"}), 201).await;
    let collection = collection["id"].as_str().unwrap().to_owned();
    owner.send(Method::PATCH, &format!("/api/v1/videos/{id}"), json!({"collection": collection}), 200).await;
    let stream = owner.send(Method::POST, "/api/v1/streams", json!({"title": "clips"}), 201).await;
    let stream = stream["id"].as_str().unwrap().to_owned();
    let signed_out = anonymous.sign_in("viewer").await;
    assert_eq!(signed_out.status(Method::DELETE, "/api/v1/session").await, 204);
    let signed_out = signed_out.named("expired session");
    let (revoked, leader) = (revoked_token(&owner).await, leader_of_everybody(&admin).await);
    let internal = web.video().of(&owner).visibility("internal").create().await;
    let upload = owner.request(Method::POST, "/api/v1/uploads?visibility=public").header("tus-resumable", "1.0.0");
    let upload = upload.header("upload-length", "1000").send().await.unwrap();
    let upload = upload.headers()["location"].to_str().unwrap().rsplit('/').next().unwrap().to_owned();
    for (caller, is_listed) in
        [(&anonymous, false), (&viewer, false), (&creator, false), (&owner, true), (&admin, true)]
    {
        let list = caller.json("/api/v1/videos").await.to_string();
        assert_eq!(list.contains(&upload), is_listed, "{} sees an unfinished upload", caller.name);
        assert_eq!(caller.status(Method::GET, &format!("/api/v1/videos/{upload}")).await, 200, "its link works");
    }

    let document: Value = serde_json::from_str(&web.text("/openapi.json").await).unwrap();
    let (mut checked, mut crawled) = (0, 0);
    for (path, operations) in document["paths"].as_object().unwrap() {
        let subject = match path.split('/').nth(3) {
            Some("uploads") => &upload,
            Some("collections") => &collection,
            Some("streams") => &stream,
            _ => &id,
        };
        let target = path.replace("{id}", subject).replace("{language}", "en").replace("{generation}", "1");
        let target = target.replace("{rendition}", "90p").replace("{file}", "en.vtt").replace("{node_id}", &uuid());
        let target = target.replace("{link_id}", &id).replace("{token}", &id).replace("{video_id}", &id);
        let target = target.replace("{platform_id}", &id).replace("{handle}", "clips");
        let target =
            target.replace("{comment_id}", &id).replace("{number}", "0").replace("{collection_id}", &collection);
        let target = if path == "/api/v1/download" { format!("{path}?ids={id}") } else { target };
        for (method, operation) in operations.as_object().unwrap() {
            let name = operation["operationId"].as_str().unwrap();
            let is_of_cluster = operation["tags"][0] == "cluster";
            let access = if is_of_cluster {
                Access::Admins
            } else {
                access(name).unwrap_or_else(|| panic!("who may use {name}?"))
            };
            let method: Method = method.to_uppercase().parse().unwrap();
            if method == Method::GET {
                let query = format!("all=true&q=clip&url={}/v/{id}", web.origin);
                let (status, answer) = anonymous.get(&format!("{target}?{query}")).await;
                if status.is_success() {
                    let answer = String::from_utf8_lossy(&answer);
                    assert!(
                        [&id, &internal, &collection, &stream].iter().all(|id| !answer.contains(*id)),
                        "{name} shows it: {answer}"
                    );
                    crawled += 1;
                }
            }
            for caller in [&anonymous, &signed_out, &revoked, &viewer, &creator, &leader] {
                // The sessions are still needed.
                if name == "signOut" {
                    continue;
                }
                // An upload of somebody else does not exist.
                let is_hidden =
                    access == Access::Uploaders && path.contains("/uploads/") && refusal(access, caller).is_none();
                let expected = if is_hidden { Some(StatusCode::NOT_FOUND) } else { refusal(access, caller) };
                let Some(expected) = expected else { continue };
                let request = caller.request(method.clone(), &target).header("tus-resumable", "1.0.0");
                let request =
                    request.header("upload-offset", "0").header("content-type", "application/offset+octet-stream");
                let status = request.send().await.unwrap().status();
                assert_eq!(status, expected, "{} {name}", caller.name);
                checked += 1;
            }
        }
    }
    assert!(checked > 100, "only {checked} combinations");
    assert!(crawled >= 5, "only {crawled} pages for everybody");

    // Only the owner may read why a file was refused.
    let append = async |caller: &Caller| {
        let request = caller.request(Method::PATCH, &format!("/api/v1/uploads/{upload}"));
        let request = request.header("tus-resumable", "1.0.0").header("upload-offset", "0");
        let request = request.header("content-type", "application/offset+octet-stream").body("no video".repeat(125));
        request.send().await.unwrap().status().as_u16()
    };
    assert_eq!([append(&owner).await, append(&owner).await, append(&creator).await], [422, 422, 404]);

    // Ids in headers count, too: nobody can join the uploads of others.
    let part = owner.request(Method::POST, "/api/v1/uploads").header("tus-resumable", "1.0.0");
    let part = part.header("upload-length", "3").header("upload-concat", "partial");
    let part = part.header("content-type", "application/offset+octet-stream").body("abc").send().await.unwrap();
    let part = part.headers()["location"].to_str().unwrap().to_owned();
    let join = creator.request(Method::POST, "/api/v1/uploads").header("tus-resumable", "1.0.0");
    let joined = join.header("upload-concat", format!("final;{part}")).send().await.unwrap();
    assert!(joined.status().is_client_error(), "{}", joined.status());
    assert_eq!(creator.status(Method::HEAD, &part).await, 412, "a request without the protocol's version");
    assert!(owner.json("/api/v1/videos?all=true").await.to_string().contains(&id), "nothing was changed");
}

/// A creator who leads a group with the owner and the viewer in it.
async fn leader_of_everybody(admin: &Caller) -> Caller {
    let leader = admin.add_person("leader", "creator", &[]).await;
    let ids = [user_id(admin, "owner").await, user_id(admin, "viewer").await];
    admin.send(Method::PATCH, "/api/v1/users", json!({"ids": ids, "add_groups": ["7b"]}), 200).await;
    admin.send(Method::PUT, "/api/v1/groups/leaders?name=7b", json!({"users": ["leader"]}), 200).await;
    leader
}

/// A program whose API token, with which it could do everything that `person` may, has just been revoked.
async fn revoked_token(person: &Caller) -> Caller {
    let new = json!({"name": "script", "scopes": ["read", "upload", "manage", "admin"]});
    let token = person.send(Method::POST, "/api/v1/tokens", new, 201).await;
    let path = format!("/api/v1/tokens/{}", token["id"].as_str().unwrap());
    assert_eq!(person.status(Method::DELETE, &path).await, 204);
    person.with("revoked token", "authorization", format!("Bearer {}", token["secret"].as_str().unwrap()))
}

fn uuid() -> String {
    triton_api::NodeId::generate().to_string()
}

/// Many clients read the answer only after they have sent the whole body. This one is longer than all buffers together.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn refusal_arrives_although_the_body_is_long() {
    let web = TestApp::start(NO_ENCODING).await;
    People::of(&web).await;
    let address = web.origin.strip_prefix("http://").unwrap();
    let content = vec![0; 32 << 20];
    for (path, header) in
        [("/api/v1/videos", "authorization: Bearer tt_expired"), ("/api/v1/admin/metadata", "accept: */*")]
    {
        let mut connection = TcpStream::connect(address).await.unwrap();
        let len = content.len();
        let head = format!("POST {path} HTTP/1.1\r\nhost: {address}\r\n{header}\r\ncontent-length: {len}\r\n\r\n");
        connection.write_all(head.as_bytes()).await.unwrap();
        connection.write_all(&content).await.unwrap();
        let mut status = [0; 12];
        connection.read_exact(&mut status).await.unwrap();
        assert_eq!(str::from_utf8(&status), Ok("HTTP/1.1 401"), "{path}");
    }
}
