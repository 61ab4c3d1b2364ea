//! The leaders of a group: how far their rights reach, and when their links end.

use reqwest::Method;
use serde_json::{Value, json};

use super::{
    many_people::{token, user, user_id},
    sessions::tritonctl,
};
use crate::{
    NO_ENCODING,
    support::{
        authenticator::Authenticator,
        callers::{Caller, PASSWORD, People},
        test_app::TestApp,
    },
};

const GROUPS: &str = "/api/v1/groups";
const INVITATIONS: &str = "/api/v1/invitations";
const MEMBERS: &str = "/api/v1/groups/members?name=7b";

/// The creator leads 7b, and the viewer is its member.
async fn class(web: &TestApp) -> People {
    let people = People::of(web).await;
    edit(&people.admin, "viewer", json!({"groups": ["7b"]})).await;
    appoint(&people.admin, "7b", &["creator"], 200).await;
    people
}

async fn appoint(admin: &Caller, group: &str, users: &[&str], status: u16) {
    admin.send(Method::PUT, &format!("{GROUPS}/leaders?name={group}"), json!({"users": users}), status).await;
}

async fn edit(admin: &Caller, name: &str, patch: Value) {
    admin.send(Method::PATCH, &format!("/api/v1/users/{}", user_id(admin, name).await), patch, 200).await;
}

async fn invite(leader: &Caller, group: &str) -> String {
    let invitation = leader.send(Method::POST, INVITATIONS, json!({"groups": [group], "uses_max": 5}), 201).await;
    format!("{INVITATIONS}/{}", token(&invitation))
}

async fn password_link(leader: &Caller, id: &str) -> String {
    let link = leader.send(Method::POST, &format!("/api/v1/users/{id}/password-link"), json!({}), 201).await;
    format!("/api/v1/password-links/{}", token(&link))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leader_looks_after_the_members_and_nobody_else() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, owner, creator: leader, .. } = class(&web).await;
    appoint(&admin, "7b", &["owner", "viewer"], 422).await;
    appoint(&admin, "7c", &["owner"], 404).await;
    edit(&admin, "owner", json!({"groups": ["7b"]})).await;
    admin.send(Method::POST, "/api/v1/users", json!({"name": "new", "groups": ["7b"]}), 201).await;
    let stranger = json!({"name": "stranger", "password": PASSWORD, "groups": ["8a"]});
    admin.send(Method::POST, "/api/v1/users", stranger, 201).await;
    assert_eq!(owner.json(GROUPS).await["items"][0], json!({"name": "7b", "members": 3}));
    assert_eq!(owner.json("/api/v1/users?q=creator").await["items"][0]["leads"], Value::Null);

    let members = leader.json(MEMBERS).await;
    let allowed: Vec<_> = members["items"].as_array().unwrap().iter().map(|it| &it["allows_password_link"]).collect();
    assert_eq!(json!(allowed), json!([false, false, true]));
    assert_eq!(leader.status(Method::GET, &format!("{GROUPS}/members?name=8a")).await, 403);
    for name in ["admin", "owner", "new", "stranger"] {
        let path = format!("/api/v1/users/{}/password-link", user_id(&admin, name).await);
        leader.send(Method::POST, &path, json!({}), 403).await;
    }
    let stranger = format!("{GROUPS}/members/{}", user_id(&admin, "stranger").await);
    assert_eq!(leader.status(Method::DELETE, &format!("{stranger}?name=8a")).await, 403);
    assert_eq!(leader.status(Method::DELETE, &format!("{stranger}?name=7b")).await, 404);
    for (role, groups) in
        [("creator", json!(["7b"])), ("viewer", json!([])), ("viewer", json!(["8a"])), ("viewer", json!(["7b", "8a"]))]
    {
        leader.send(Method::POST, INVITATIONS, json!({"role": role, "groups": groups}), 403).await;
    }
    leader.send(Method::POST, INVITATIONS, json!({"groups": ["7b"], "uses_max": 101}), 422).await;
    let limited = json!({"name": "script", "scopes": ["read", "upload", "manage"]});
    let limited = leader.send(Method::POST, "/api/v1/tokens", limited, 201).await;
    let script = leader.with("script", "authorization", format!("Bearer {}", limited["secret"].as_str().unwrap()));
    assert_eq!(script.status(Method::GET, MEMBERS).await, 403);

    let other = admin.send(Method::POST, INVITATIONS, json!({"groups": ["7b"]}), 201).await;
    let withdraw = |invitation: &Value| format!("{INVITATIONS}/{}", invitation["id"].as_str().unwrap());
    assert_eq!(leader.status(Method::DELETE, &withdraw(&other)).await, 404);
    let invitation = invite(&leader, "7b").await;
    let joined = anonymous.send(Method::POST, &invitation, json!({"name": "ida", "password": PASSWORD}), 201).await;
    assert_eq!(joined["user"]["groups"], json!(["7b"]));
    let own = leader.json(INVITATIONS).await["items"].clone();
    assert_eq!((&own[0]["uses"], &own[1]), (&json!(1), &Value::Null));
    assert_eq!(leader.status(Method::DELETE, &withdraw(&own[0])).await, 204);
    let ida = joined["user"]["id"].as_str().unwrap();
    let link = password_link(&leader, ida).await;
    assert_eq!(anonymous.json(&link).await["created_by"], Value::Null, "the leader has only a user name");
    assert_eq!(leader.status(Method::DELETE, &format!("{GROUPS}/members/{ida}?name=7b")).await, 204);
    anonymous.send(Method::POST, &link, json!({"password": PASSWORD}), 404).await;

    let activity = admin.json(&format!("/api/v1/activity?person={}", user_id(&admin, "creator").await)).await;
    let events: Vec<_> = activity["items"].as_array().unwrap().iter().filter_map(|it| it["event"].as_str()).collect();
    assert_eq!(
        events.join(" "),
        "groups-changed password-link-created group-invitation-withdrawn group-invitation-created group-leader-added"
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn links_of_a_leader_end_for_good_with_the_right_to_make_them() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, creator: mut leader, .. } = class(&web).await;
    let pupil = user_id(&admin, "viewer").await;
    let statuses = async |links: &[String; 2]| {
        [
            anonymous.status(Method::GET, &links[0]).await.as_u16(),
            anonymous.status(Method::GET, &links[1]).await.as_u16(),
        ]
    };
    for (name, patch, expected) in [
        ("viewer", json!({"role": "creator"}), [200, 404]),
        ("viewer", json!({"groups": []}), [200, 404]),
        ("creator", json!({"role": "viewer"}), [404, 404]),
        ("creator", json!({"disabled": true}), [404, 404]),
    ] {
        let links = [invite(&leader, "7b").await, password_link(&leader, &pupil).await];
        edit(&admin, name, patch).await;
        assert_eq!(statuses(&links).await, expected);
        edit(&admin, "viewer", json!({"role": "viewer", "groups": ["7b"]})).await;
        edit(&admin, "creator", json!({"role": "creator", "disabled": false})).await;
        assert_eq!(user(&admin, "creator").await["leads"].is_null(), name == "creator");
        appoint(&admin, "7b", &["creator"], 200).await;
        assert_eq!(statuses(&links).await, expected);
    }

    leader = leader.sign_in("creator").await;
    let links = [invite(&leader, "7b").await, password_link(&leader, &pupil).await];
    admin.send(Method::PATCH, &format!("{GROUPS}?name=7b"), json!({"name": "8b"}), 200).await;
    admin.send(Method::POST, GROUPS, json!({"name": "7b"}), 201).await;
    assert_eq!(statuses(&links).await, [200, 200]);
    assert_eq!(leader.status(Method::GET, MEMBERS).await, 403);
    let export = String::from_utf8(admin.get("/api/v1/admin/metadata?people=true").await.1).unwrap();
    assert!(export.contains(r#""group":"8b""#), "{export}");

    edit(&admin, "viewer", json!({"groups": []})).await;
    assert_eq!(admin.status(Method::DELETE, &format!("{GROUPS}?name=8b")).await, 204);
    edit(&admin, "viewer", json!({"groups": ["8b"]})).await;
    assert_eq!(statuses(&links).await, [404, 404]);
    assert_eq!(leader.status(Method::GET, &format!("{GROUPS}/members?name=8b")).await, 403);

    appoint(&admin, "8b", &["creator"], 200).await;
    let links = [invite(&leader, "8b").await, password_link(&leader, &pupil).await];
    let account = format!("/api/v1/users/{}", user_id(&admin, "creator").await);
    assert_eq!(admin.status(Method::DELETE, &account).await, 204);
    assert_eq!(statuses(&links).await, [404, 404]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leader_gets_the_link_only_while_leading_all_groups_of_the_pupil() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, creator: leader, .. } = class(&web).await;
    let pupil = user_id(&admin, "viewer").await;
    let earlier = password_link(&leader, &pupil).await;
    admin.send(Method::PATCH, "/api/v1/users", json!({"ids": [pupil], "add_groups": ["counselling"]}), 200).await;
    anonymous.send(Method::POST, &earlier, json!({"password": PASSWORD}), 404).await;
    leader.send(Method::POST, &format!("/api/v1/users/{pupil}/password-link"), json!({}), 403).await;

    appoint(&admin, "counselling", &["creator"], 200).await;
    let link = password_link(&leader, &pupil).await;
    anonymous.send(Method::POST, &link, json!({"password": PASSWORD}), 200).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leader_gets_no_link_to_what_others_share_with_the_pupil_by_name() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, owner, creator: leader, .. } = class(&web).await;
    let pupil = user_id(&admin, "viewer").await;
    let by_name = json!({"shared_with": {"users": ["viewer"]}});
    let own = web.video().of(&leader).visibility("private").create().await;
    leader.send(Method::PATCH, &format!("/api/v1/videos/{own}"), by_name.clone(), 200).await;

    let video = web.video().of(&owner).visibility("private").create().await;
    let collection = owner.add_collection(json!({"title": "Counselling"})).await;
    for path in [format!("/api/v1/videos/{video}"), format!("/api/v1/collections/{collection}")] {
        let earlier = password_link(&leader, &pupil).await;
        owner.send(Method::PATCH, &path, by_name.clone(), 200).await;
        anonymous.send(Method::POST, &earlier, json!({"password": PASSWORD}), 404).await;
        leader.send(Method::POST, &format!("/api/v1/users/{pupil}/password-link"), json!({}), 403).await;
        owner.send(Method::PATCH, &path, json!({"shared_with": {"users": []}}), 200).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn link_of_a_leader_keeps_the_second_factor_and_the_wait_after_wrong_codes() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { anonymous, admin, creator: leader, viewer, .. } = class(&web).await;
    let app = Authenticator::set_up(&viewer).await;
    for _ in 0..10 {
        app.sign_in(&anonymous, "wrong", 401).await;
    }
    let link = password_link(&leader, &user_id(&admin, "viewer").await).await;
    assert_eq!(anonymous.send(Method::POST, &link, json!({"password": PASSWORD}), 200).await["user"], Value::Null);
    app.sign_in(&anonymous, &app.code(1), 429).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn tritonctl_names_leaders_and_acts_for_them() {
    let (home, web) = (tempfile::tempdir().unwrap(), TestApp::start(NO_ENCODING).await);
    class(&web).await;
    let password = home.path().join("password");
    std::fs::write(&password, PASSWORD).unwrap();
    let login = |name: &str| format!("login {name} --password-file {}", password.display());
    for (line, expected) in [
        (login("admin").as_str(), ""),
        ("group leaders 7b --nobody", "7b"),
        ("group leaders 7b owner --json", "\"leaders\""),
        (login("owner").as_str(), ""),
        ("group members 7b", "viewer"),
        ("user invite --group 7b", "/invite/"),
        ("user password-link viewer", "/password/"),
        ("group leave 7b viewer", "No members."),
    ] {
        let (is_done, text) = tritonctl(home.path(), &web, line);
        assert!(is_done && text.contains(expected), "{line}: {text}");
    }
}
