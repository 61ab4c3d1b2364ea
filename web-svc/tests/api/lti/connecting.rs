//! Connecting, changing and removing platforms.

use reqwest::{Method, Response};
use serde_json::{Value, json};
use triton_testkit::{Dialect, LearningPlatform, Visit};

use super::{Campus, DIALECTS, Launched, PLATFORMS, claim, connect, items, refusal, text, watch};
use crate::{
    NO_ENCODING,
    api::accounts::sessions::tritonctl,
    support::{
        callers::{Caller, PASSWORD, People},
        test_app::TestApp,
    },
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn registration_link_connects_one_platform() {
    let web = TestApp::start(NO_ENCODING).await;
    let latecomer = LearningPlatform::start(Dialect::Moodle).await;
    let new = LearningPlatform::start(Dialect::Moodle).await.add_tool(&web.origin);
    Caller::anonymous(&web.origin).send(Method::POST, PLATFORMS, new, 409).await;
    let People { admin, anonymous, .. } = People::of(&web).await;
    let new_link =
        async || text(&admin.send(Method::POST, "/api/v1/lti/registration-links", json!({}), 201).await["url"]);
    let register = async |platform: &LearningPlatform, link: &str| {
        let path = platform.registration_url(link.strip_prefix(&web.origin).unwrap());
        anonymous.request(Method::GET, &path).send().await.unwrap()
    };
    for dialect in DIALECTS {
        let (platform, link) = (LearningPlatform::start(dialect).await, new_link().await);
        let step: Value = register(&platform, &link).await.json().await.unwrap();
        assert_eq!(step["step"], "registered", "{step}");
        assert_eq!(refusal(&register(&latecomer, &link).await), "link");

        let visit = Visit::instructor("anna", "bio").picking();
        if dialect == Dialect::Canvas {
            // Canvas names its deployment only in launches.
            assert_eq!(refusal(&platform.launch(&visit).await), "deployment");
            let all = items(&admin.json(PLATFORMS).await);
            let id = text(&all.iter().find(|one| one["issuer"] == platform.origin()).unwrap()["id"]);
            let patch = json!({"deployment_ids": [dialect.deployment()]});
            admin.send(Method::PATCH, &format!("{PLATFORMS}/{id}"), patch, 200).await;
        }
        let teacher = Launched::by(&platform, &visit).await;
        assert_eq!(teacher.user().await["display_name"], "Person anna");
        assert_eq!(teacher.pick(&platform, json!({"whole_course": true})).await.len(), 1);
        // Moodle's editor does not name the list of members.
        Launched::by(&platform, &Visit::instructor("anna", "bio")).await;
        teacher.send(Method::POST, &format!("{}/member-check", teacher.course_path()), json!({}), 200).await;
    }
    let link = new_link().await;
    web.pass_hours(8 * 24);
    assert_eq!(refusal(&register(&latecomer, &link).await), "link");
    assert!(!latecomer.has_tool());
}

/// Opens a new registration link as a page in a frame of `site`.
async fn register_in_frame(web: &TestApp, people: &People, platform: &LearningPlatform, site: &str) -> Response {
    let link = people.admin.send(Method::POST, "/api/v1/lti/registration-links", json!({}), 201).await;
    let path = platform.registration_url(text(&link["url"]).strip_prefix(&web.origin).unwrap());
    let request = people.anonymous.request(Method::GET, &path).header("accept", "text/html");
    request.header("sec-fetch-dest", "iframe").header("referer", format!("{site}/")).send().await.unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn platform_registers_again_and_keeps_its_settings_and_keys() {
    let Campus { web, people, platform, path } = &Campus::start(Dialect::Moodle).await;
    let patch = json!({"name": "Ours", "deployment_ids": ["9"], "counts_as_accounts": true});
    let mut expected = people.admin.send(Method::PATCH, path, patch, 200).await;
    platform.expect_update();
    assert_eq!(register_in_frame(web, people, platform, platform.origin()).await.status(), 200);
    expected["deployment_ids"] = json!(["9", "1"]);
    assert_eq!(items(&people.admin.json(PLATFORMS).await), [expected]);

    let patch = json!({"jwks_url": format!("{}/other-keys", platform.origin())});
    let expected = people.admin.send(Method::PATCH, path, patch, 200).await;
    platform.expect_update();
    assert_eq!(refusal(&register_in_frame(web, people, platform, platform.origin()).await), "registration");
    assert_eq!(people.admin.json(path).await, expected);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn site_that_frames_a_registration_sees_its_result_and_waits_for_an_administrator() {
    let web = TestApp::start(NO_ENCODING).await;
    let platform = LearningPlatform::start(Dialect::Canvas).await;
    let people = People::of(&web).await;
    let school = "https://school.example";
    let page = register_in_frame(&web, &people, &platform, school).await;
    assert!(page.status() == 200 && frame_ancestors(&page).iter().any(|site| site == school), "{page:?}");
    let connected = items(&people.admin.json(PLATFORMS).await).remove(0);
    assert_eq!(connected["frame_origins"], json!([platform.origin()]));
    let noted = items(&people.admin.json("/api/v1/lti/refusals").await).remove(0);
    assert_eq!((&noted["platform_id"], &noted["frame_origin"]), (&connected["id"], &json!(school)));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn moodle_that_cannot_load_our_keys_gets_advice() {
    let campus = Campus::start(Dialect::Moodle).await;
    let teacher = campus.instructor("tom", "bio").await;
    campus.platform.block_tool();
    teacher.send(Method::POST, &format!("{}/member-check", teacher.course_path()), json!({}), 409).await;
    let noted = campus.refusals().await.remove(0);
    assert!(text(&noted["detail"]).contains("“RSA key”"), "{noted}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_the_platform_frames_its_courses() {
    let campus = Campus::start(Dialect::Moodle).await;
    let People { admin, anonymous, owner, .. } = &campus.people;
    let other = LearningPlatform::start(Dialect::Canvas).await;
    connect(admin, &other, &campus.web.origin).await;
    let course = campus.learner("anna", "bio").await.course;
    let framers = async |path: &str| {
        let page = anonymous.request(Method::GET, path).header("accept", "text/html").send().await.unwrap();
        frame_ancestors(&page)
    };
    let page = format!("/lti/c/{course}");
    for path in [page.clone(), format!("{page}/pick")] {
        assert_eq!(framers(&path).await, [campus.platform.origin()], "{path}");
    }
    let ordinary = owner.add_collection(json!({"title": "Mine"})).await;
    for path in ["/".to_owned(), format!("/c/{course}"), format!("/lti/c/{ordinary}")] {
        assert!(framers(&path).await.is_empty(), "{path}");
    }
    admin.send(Method::PATCH, &campus.path, json!({"frame_origins": ["http://localhost:8000"]}), 200).await;
    assert_eq!(framers(&page).await, ["http://localhost:8000"]);
    for wrong in ["*", "http://localhost; script-src *", "http://localhost http://127.0.0.1"] {
        admin.send(Method::PATCH, &campus.path, json!({"frame_origins": [wrong]}), 422).await;
    }
    admin.send(Method::DELETE, &campus.path, json!({}), 204).await;
    assert!(framers(&page).await.is_empty());
}

/// The other sites that may frame a page.
fn frame_ancestors(page: &Response) -> Vec<String> {
    let policy = page.headers()["content-security-policy"].to_str().unwrap();
    let sources = policy.split(';').find_map(|rule| rule.trim().strip_prefix("frame-ancestors ")).unwrap();
    sources.split(' ').filter(|source| !["'self'", "'none'"].contains(source)).map(str::to_owned).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sessions_end_with_their_person_course_deployment_or_platform() {
    let campus = Campus::start(Dialect::Moodle).await;
    let (admin, platform) = (&campus.people.admin, &campus.platform);
    let teacher = campus.instructor("tom", "bio").await;
    let lecture = campus.lecture_of(&teacher).await;

    let anna = campus.learner("anna", "bio").await;
    let person = format!("/api/v1/users/{}", text(&anna.user().await["id"]));
    admin.send(Method::PATCH, &person, json!({"disabled": true}), 200).await;
    assert_eq!(watch(&anna, &lecture).await, 401);
    assert_eq!(refusal(&platform.launch(&Visit::learner("anna", "bio")).await), "disabled");
    admin.send(Method::DELETE, &person, json!({}), 204).await;
    let anna = campus.learner("anna", "bio").await;
    assert!(!person.ends_with(&text(&anna.user().await["id"])), "a removed person starts anew");

    let chemist = campus.learner("ben", "chem").await;
    admin.send(Method::DELETE, &chemist.course_path(), json!({}), 204).await;
    assert!(chemist.get(&chemist.course_path()).await.0.is_client_error());
    let again = campus.learner("ben", "chem").await;
    assert_eq!(again.json(&again.course_path()).await["title"], "Course chem");

    admin.send(Method::PATCH, &campus.path, json!({"deployment_ids": ["1", "2"]}), 200).await;
    let mut launch = platform.authenticate(&Visit::learner("anna", "bio")).await;
    launch.claims[claim("deployment_id")] = "2".into();
    let elsewhere = Launched::of(launch.post(&platform.sign(&launch.claims), &[]).await).await;
    assert_eq!(watch(&elsewhere, &lecture).await, 404, "each deployment has its own courses");

    assert_eq!(watch(&anna, &lecture).await, 200);
    admin.send(Method::DELETE, &campus.path, json!({}), 204).await;
    assert_eq!(
        [watch(&anna, &lecture).await, watch(&teacher, &lecture).await, watch(admin, &lecture).await],
        [401, 401, 200]
    );
    assert_eq!(refusal(&platform.begin_login(&Visit::learner("anna", "bio")).await), "platform");
    connect(admin, platform, &campus.web.origin).await;
    assert_eq!(watch(&campus.learner("anna", "bio").await.caller, &lecture).await, 200, "the courses return");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn tritonctl_manages_platforms() {
    let (web, home) = (TestApp::start(NO_ENCODING).await, tempfile::tempdir().unwrap());
    let run = |line: &str| {
        let (is_done, output) = tritonctl(home.path(), &web, line);
        assert!(is_done, "{line}: {output}");
        output
    };
    let password = home.path().join("password");
    std::fs::write(&password, PASSWORD).unwrap();
    run(&format!("user add anna --role admin --password-file {}", password.display()));
    run(&format!("login anna --password-file {}", password.display()));
    let tool = run("platform tool");
    assert!(
        tool.contains(&format!("{}/lti/login", web.origin)) && tool.contains("\n-----BEGIN PUBLIC KEY-----\n"),
        "{tool}"
    );
    assert!(run("platform link").contains("/lti/register/"));

    let platform = LearningPlatform::start(Dialect::Moodle).await;
    let new = platform.add_tool(&web.origin);
    let flags = ["issuer", "client_id", "auth_url", "token_url", "jwks_url"]
        .map(|field| format!("--{}={}", field.replace('_', "-"), text(&new[field])));
    let added = run(&format!("--json platform add Moodle --deployment 9 {}", flags.join(" ")));
    let id = text(&serde_json::from_str::<Value>(&added).unwrap()["id"]);
    let visit = Visit::learner("ben", "bio");
    assert_eq!(refusal(&platform.launch(&visit).await), "deployment");
    assert!(run("platform refusals").contains("deployment"));
    assert!(
        run(&format!("platform edit {id} --deployment 9 --deployment 1 --counts-as-accounts true")).contains("9, 1")
    );
    Launched::by(&platform, &visit).await;
    assert!(run("platform list").contains(&id));
    run(&format!("platform remove {id}"));
    assert_eq!(run("platform list"), "No platforms.");
}
