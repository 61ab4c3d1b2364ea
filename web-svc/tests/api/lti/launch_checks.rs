//! Only a fresh launch that its platform has signed for this browser opens a session.

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::{Dialect, LearningPlatform, Visit, eventually};

use super::{Campus, Launched, claim, connect, items, refusal, watch};
use crate::SETTLE_DEADLINE;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn wrong_launches_are_refused_with_their_reason_and_create_nothing() {
    let campus = Campus::start(Dialect::Canvas).await;
    let (platform, admin, visit) = (&campus.platform, &campus.people.admin, Visit::instructor("tom", "bio").picking());
    for (name, value, reason) in [
        ("exp".to_owned(), json!(campus.web.now().as_second() - 600), "expired"),
        ("aud".to_owned(), json!("another tool"), "audience"),
        ("aud".to_owned(), json!(["another tool"]), "audience"),
        ("azp".to_owned(), json!("another tool"), "audience"),
        ("iss".to_owned(), json!("http://127.0.0.1/another"), "audience"),
        ("nonce".to_owned(), json!("another nonce"), "state"),
        ("sub".to_owned(), Value::Null, "person"),
        (claim("deployment_id"), json!("8:other"), "deployment"),
        (claim("context"), Value::Null, "course"),
        (claim("roles"), json!(["http://purl.imsglobal.org/vocab/lis/v2/institution/person#Instructor"]), "role"),
        (claim("version"), json!("1.1"), "request"),
    ] {
        let mut launch = platform.authenticate(&visit).await;
        launch.claims[&name] = value;
        launch.claims.as_object_mut().unwrap().retain(|_, value| !value.is_null());
        assert_eq!(refusal(&launch.post(&platform.sign(&launch.claims), &[]).await), reason, "{name}");
    }

    let (launch, other) = (platform.authenticate(&visit).await, platform.authenticate(&visit).await);
    let token = platform.sign(&launch.claims);
    let (content, _) = token.rsplit_once('.').unwrap();
    let (header, claims) = content.split_once('.').unwrap();
    let foreign = LearningPlatform::start(Dialect::Canvas).await.sign(&launch.claims);
    let unsigned = format!("{}.{claims}.", URL_SAFE_NO_PAD.encode(r#"{"alg":"none"}"#));
    let with_our_key_id = format!("{header}.{claims}.{}", foreign.rsplit('.').next().unwrap());
    for wrong in [&unsigned, &format!("{content}."), &with_our_key_id, &foreign] {
        assert_eq!(refusal(&launch.post(wrong, &[]).await), "signature", "{wrong}");
    }
    assert_eq!(refusal(&other.post(&token, &[]).await), "state", "the state of another login");
    let mut invented = launch.clone();
    invented.state = "invented".to_owned();
    assert_eq!(refusal(&invented.post(&token, &[]).await), "state");

    // Without the cookie, only our own page can prove that this browser began the launch.
    let mut elsewhere = launch.clone();
    elsewhere.cookie.clone_from(&other.cookie);
    assert_eq!(refusal(&elsewhere.post(&token, &[]).await), "browser");
    let secret = launch.cookie.rsplit('=').next().unwrap();
    assert_eq!(refusal(&elsewhere.post(&token, &[("browser_secret", secret)]).await), "browser", "from another site");
    let from_our_page = async |secret: &str| {
        let form = format!("id_token={token}&state={}&browser_secret={secret}", launch.state);
        let request =
            campus.people.anonymous.request(Method::POST, "/lti/launch").header("sec-fetch-site", "same-origin");
        request.header("content-type", "application/x-www-form-urlencoded").body(form).send().await.unwrap()
    };
    assert_eq!([refusal(&from_our_page("").await), refusal(&from_our_page("guessed").await)], ["browser"; 2]);
    assert_eq!(items(&admin.json("/api/v1/users").await).len(), 4);
    assert!(items(&admin.json("/api/v1/collections?all=true").await).is_empty());

    Launched::of(from_our_page(secret).await).await;
    assert_eq!(refusal(&launch.post(&token, &[]).await), "replayed");
    let listed = async |reason: &str| campus.refusals().await.into_iter().find(|one| one["reason"] == reason);
    eventually(SETTLE_DEADLINE, async || listed("deployment").await.is_some()).await;
    assert_eq!(listed("deployment").await.unwrap()["deployment_id"], "8:other");

    // The memory of used launches has an end, so an old login must not work with a fresh token.
    let mut late = other;
    campus.web.pass_hours(2);
    late.claims["iat"] = campus.web.now().as_second().into();
    late.claims["exp"] = (campus.web.now().as_second() + 60).into();
    assert_eq!(refusal(&late.post(&platform.sign(&late.claims), &[]).await), "state");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_keys_work_at_once_and_platforms_share_nothing() {
    let campus = Campus::start(Dialect::Canvas).await;
    let teacher = campus.instructor("anna", "bio").await;
    let lecture = campus.lecture_of(&teacher).await;
    for _ in 0..2 {
        campus.platform.rotate_key();
        assert_eq!(campus.instructor("anna", "bio").await.course, teacher.course);
    }
    let mut launch = campus.platform.authenticate(&Visit::learner("ben", "bio")).await;
    launch.claims["aud"] = json!([launch.claims["aud"]]);
    launch.claims["name"] = "admin".into();
    let namesake = Launched::of(launch.post(&campus.platform.sign(&launch.claims), &[]).await).await;
    assert_ne!(namesake.user().await["name"], "admin");
    assert_eq!((namesake.user().await["role"].as_str(), watch(&namesake, &lecture).await), (Some("viewer"), 200));

    let school = LearningPlatform::start_beside(&campus.platform).await;
    connect(&campus.people.admin, &school, &campus.web.origin).await;
    let twin = Launched::by(&school, &Visit::instructor("anna", "bio")).await;
    assert_ne!(twin.course, teacher.course);
    assert_ne!(twin.user().await["id"], teacher.user().await["id"]);
    assert_eq!(watch(&twin, &lecture).await, 404);
    assert_eq!(twin.get(&teacher.course_path()).await.0, 404);
    let launch = campus.platform.authenticate(&Visit::instructor("anna", "bio")).await;
    assert_eq!(refusal(&launch.post(&school.sign(&launch.claims), &[]).await), "signature");
}
