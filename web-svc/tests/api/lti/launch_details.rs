//! Names, titles and settings that launches bring along.

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::{Dialect, Visit};

use super::{Campus, LAUNCH, claim, text};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn course_follows_the_platforms_title_until_somebody_edits_it() {
    let campus = Campus::start(Dialect::Moodle).await;
    let teacher = campus.instructor("tom", "bio").await;
    let title_after = async |title: &str| {
        let rename = |claims: &mut Value| claims[claim("context")]["title"] = title.into();
        campus.launch_with(&Visit::learner("anna", "bio"), rename).await;
        teacher.json(&teacher.course_path()).await["title"].clone()
    };
    assert_eq!(title_after("Biology").await, "Biology");
    teacher.send(Method::PATCH, &teacher.course_path(), json!({"title": "Cells"}), 200).await;
    assert_eq!([title_after("Biology 2").await, title_after("Biology 3").await], ["Cells"; 2]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn name_without_a_letter_or_a_digit_counts_as_missing() {
    let campus = Campus::start(Dialect::Moodle).await;
    let hide = |claims: &mut Value| {
        for name in ["name", "given_name", "family_name"] {
            claims[name] = "-".into();
        }
    };
    let user = campus.launch_with(&Visit::learner("anna", "bio"), hide).await.user().await;
    assert!(
        text(&user["name"]).starts_with("learner-") && text(&user["display_name"]).starts_with("Learner "),
        "{user}"
    );

    // Earlier releases have stored the hyphen.
    let path = format!("/api/v1/users/{}", text(&user["id"]));
    campus.people.admin.send(Method::PATCH, &path, json!({"display_name": "-"}), 200).await;
    let user = campus.launch_with(&Visit::learner("anna", "bio"), hide).await.user().await;
    assert!(text(&user["display_name"]).starts_with("Learner "), "{user}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn launch_tells_the_language_of_the_platform() {
    let campus = Campus::start(Dialect::Moodle).await;
    for (sent, shown) in [("de_du".to_owned(), json!("de_du")), ("x".repeat(36), Value::Null)] {
        let set = |claims: &mut Value| claims[claim("launch_presentation")]["locale"] = sent.into();
        assert_eq!(campus.launch_with(&Visit::learner("anna", "bio"), set).await.json(LAUNCH).await["locale"], shown);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn editor_may_send_truth_values_as_text_and_gets_its_data_back() {
    let campus = Campus::start(Dialect::Moodle).await;
    let linking = |name: &str| format!("https://purl.imsglobal.org/spec/lti-dl/claim/{name}");
    let set = |claims: &mut Value| {
        let settings = &mut claims[linking("deep_linking_settings")];
        settings["accept_multiple"] = "true".into();
        settings["data"] = "csrf:c7fb".into();
    };
    let teacher = campus.launch_with(&Visit::instructor("tom", "bio").picking(), set).await;
    assert_eq!(teacher.json(LAUNCH).await["picker"]["multiple"], true);
    let form = teacher.send(Method::POST, &format!("{LAUNCH}/picks"), json!({}), 200).await;
    let claims = URL_SAFE_NO_PAD.decode(text(&form["jwt"]).split('.').nth(1).unwrap()).unwrap();
    assert_eq!(serde_json::from_slice::<Value>(&claims).unwrap()[linking("data")], "csrf:c7fb");
}
