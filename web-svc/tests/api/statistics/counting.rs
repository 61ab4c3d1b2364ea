//! Reports become figures, within the rights and the limits of their senders.

use reqwest::Method;
use serde_json::{Value, json};

use super::course::{Course, played_path, plays_at, text, text_at, view};
use crate::support::test_app::{TestApp, service_log};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reports_become_days_a_curve_and_tables() {
    let mut course = Course::on(TestApp::start(&[]).await, "public").await;
    let (owner, viewer) = (course.people.owner.clone(), course.people.viewer.clone());
    let details = json!({"title": "=1+1;@x", "description": "0:00 Start\n0:04 @Exits\n0:08 End"});
    owner.send(Method::PATCH, &course.video, details, 200).await;
    for _ in 0..3 {
        course.watch(&course.people.anonymous, &[[0, 4000]]).await;
        course.watch(&viewer, &[[0, 8000], [6000, 7000]]).await;
    }
    course.restart().await;
    let figures = owner.json(&format!("{}/statistics", course.video)).await;
    assert_eq!((&figures["views"], &figures["watched_ms"]), (&json!(6), &json!(39_000)), "a stop commits the rest");
    assert_eq!(figures["retention"], json!([]), "six views, but only four viewers");

    course.watch(&owner, &[[9000, 10_000]]).await;
    let figures = course.figures(7).await;
    assert_eq!(plays_at(&figures, [0, 4100, 6100, 8100, 9100]), [6, 3, 6, 0, 1]);
    assert_eq!((&figures["retention"][0]["share"], &figures["chapters"][1]["start_ms"]), (&json!(0.857), &json!(4000)));
    let days = figures["days"].as_array().unwrap();
    assert_eq!(days.iter().map(|day| day["watched_ms"].as_u64().unwrap()).sum::<u64>(), 40_000);

    let table = async |of: &str, query: &str| text_at(&owner, &format!("{of}/statistics.csv?{query}")).await;
    let days_file = table(&course.video, "").await;
    let first_lines = format!("\u{feff}First day,Last day,Views,Seconds watched\r\n{},", text(&days[0]["date"]));
    assert!(days_file.starts_with(&first_lines), "{days_file}");
    let curve_file = table(&course.video, "table=retention&separator=semicolon").await;
    assert!(curve_file.contains(";'@Exits;3;43\r\n"), "{curve_file}");
    assert!(table(&course.collection, "table=videos").await.ends_with(",'=1+1;'@x,7,40\r\n"));

    let shown = course.tritonctl("video statistics VIDEO").await;
    assert!(shown.contains("Time watched  0:40") && shown.contains("86%") && shown.contains("@Exits"), "{shown}");
    assert_eq!(
        serde_json::from_str::<Value>(&course.tritonctl("video statistics VIDEO --json").await).unwrap(),
        figures
    );

    // The curve of a collection continues with its next video. A shortcut adds nothing.
    let second = course.web.video().of(&owner).seconds(10).create().await;
    let foreign = course.web.video().of(&course.people.creator).seconds(10).create().await;
    let home = owner.json(&course.collection).await["id"].clone();
    owner.send(Method::PATCH, &format!("/api/v1/videos/{second}"), json!({"collection": home}), 200).await;
    owner.send(Method::POST, &format!("{}/videos", course.collection), json!({"ids": [foreign]}), 200).await;
    for id in [&second, &foreign] {
        let path = played_path(&owner.ready(id).await);
        for _ in 0..5 {
            course.people.anonymous.send(Method::POST, &path, view(&[[0, 2000]]), 204).await;
        }
    }
    course.restart().await;
    let all = owner.json(&format!("{}/statistics", course.collection)).await;
    assert_eq!([&all["views"], &all["watched_ms"], &all["videos"][1]["views"]], [12, 50_000, 5]);
    assert_eq!((plays_at(&all, [0, 11_000, 13_000]), all["chapters"].as_array().unwrap().len()), ([6, 5, 0], 2));
    assert!(course.tritonctl("collection statistics COLLECTION").await.contains(&second));

    for path in [&course.video, &course.collection] {
        for table in ["statistics", "statistics.csv"] {
            assert_eq!(viewer.status(Method::GET, &format!("{path}/{table}")).await, 403, "{path}/{table}");
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reports_need_the_right_to_watch_and_have_limits() {
    let mut course = Course::on(TestApp::start(&[]).await, "private").await;
    // Behind a proxy, the setup would have needed its token.
    course.web.restart_with("--trusted-proxy=127.0.0.1").await;
    let (owner, guest) = (course.people.owner.clone(), course.people.anonymous.clone());
    let second = || view(&[[0, 1000]]);
    guest.send(Method::POST, &format!("/media/{}/played", course.id), second(), 404).await;
    let link = owner.send(Method::POST, &format!("{}/links", course.video), json!({}), 201).await;
    let open = format!("/api/v1/links/{}", text(&link["url"]).rsplit('/').next().unwrap());
    let path = played_path(&guest.send(Method::POST, &open, json!({}), 200).await);

    // A player in a sandboxed frame belongs to no site.
    let framed = |method| guest.request(method, &path).header("origin", "null").header("sec-fetch-site", "cross-site");
    let preflight = framed(Method::OPTIONS).send().await.unwrap();
    assert_eq!(preflight.headers()["access-control-allow-methods"], "POST, OPTIONS");
    assert!(!preflight.headers().contains_key("access-control-allow-credentials"));
    assert_eq!(framed(Method::POST).json(&second()).send().await.unwrap().status(), 204);
    let form = framed(Method::POST).header("content-type", "text/plain").body(second().to_string());
    assert_eq!(form.send().await.unwrap().status(), 415, "a form could send the cookie");

    for bad in [view(&[]), view(&[[5, 5]]), view(&[[6, 5]]), view(&[[0, 1]; 101]), json!({"played": [[0, 1]]})] {
        guest.send(Method::POST, &path, bad, 422).await;
    }
    let school = guest.with("school", "x-forwarded-for", "203.0.113.77".to_owned());
    for (caller, views_max) in [(&owner, 20), (&school, 500)] {
        for _ in 0..views_max {
            caller.send(Method::POST, &path, second(), 204).await;
        }
        caller.send(Method::POST, &path, second(), 429).await;
    }
    let twenty_times = json!({"played": view(&[[0, u64::MAX]; 20])["played"]});
    course.people.admin.send(Method::POST, &path, twenty_times, 204).await;
    course.people.admin.send(Method::POST, &path, second(), 429).await;
    guest.send(Method::POST, &path, second(), 204).await;

    let ended = format!("{}/links/{}", course.video, text(&link["id"]));
    assert_eq!(owner.status(Method::DELETE, &ended).await, 204);
    guest.send(Method::POST, &path, second(), 404).await;
    course.restart().await;
    let duration_ms = owner.json(&course.video).await["duration_ms"].as_u64().unwrap();
    assert_eq!(course.figures(522).await["watched_ms"], 522_000 + 20 * duration_ms);
    let log = service_log();
    assert!(!log.contains("203.0.113.77") && !log.contains("/played"), "{log}");
}
