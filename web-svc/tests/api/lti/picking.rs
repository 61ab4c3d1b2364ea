//! Deep linking lends videos to a course. A link alone grants nothing.

use reqwest::Method;
use serde_json::json;
use triton_testkit::{Dialect, Visit};

use super::{Campus, LAUNCH, Launched, VIDEOS, text, watch};
use crate::api::collections::loans::lend;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn picked_video_is_lent_and_a_named_one_is_not() {
    let campus = Campus::start(Dialect::Canvas).await;
    let (platform, picks) = (&campus.platform, format!("{LAUNCH}/picks"));
    let teacher = Launched::by(platform, &Visit::instructor("tom", "bio").picking()).await;
    assert_eq!(teacher.json(LAUNCH).await["picker"]["multiple"], false);
    let (video, unpicked) = (campus.video_of(&teacher).await, campus.video_of(&teacher).await);
    let foreign = campus.video_of(&campus.people.owner).await;
    teacher.send(Method::POST, &picks, json!({"videos": [foreign]}), 404).await;
    teacher.send(Method::POST, &picks, json!({"videos": [video, unpicked]}), 422).await;
    assert!(teacher.pick(platform, json!({})).await.is_empty(), "an empty choice cancels");
    let item = teacher.pick(platform, json!({"videos": [video]})).await.remove(0);
    assert!(item["lineItem"].is_null(), "{item}");

    let anna = Launched::by(platform, &Visit::learner("anna", "bio").opening(&item)).await;
    assert_eq!((text(&anna.json(LAUNCH).await["video"]), watch(&anna, &video).await), (video.clone(), 200));
    assert_eq!(teacher.json(&format!("{VIDEOS}/{video}")).await["loans"][0]["collection"], teacher.course);
    anna.send(Method::POST, &picks, json!({"videos": [video]}), 409).await;

    // Instructors can type any parameters at the platform.
    for named in [&unpicked, &foreign] {
        let mut edited = item.clone();
        edited["custom"]["video"] = named.as_str().into();
        let teacher = Launched::by(platform, &Visit::instructor("tom", "bio").opening(&edited)).await;
        assert!(!teacher.json(LAUNCH).await["unconfirmed"].to_string().contains(&foreign));
        let anna = Launched::by(platform, &Visit::learner("anna", "bio").opening(&edited)).await;
        assert_eq!([watch(&anna, named).await, watch(&teacher, &foreign).await], [404, 404]);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn copied_course_gets_its_videos_from_an_instructor_who_may_lend_them() {
    let campus = Campus::start(Dialect::Moodle).await;
    let platform = &campus.platform;
    let teacher = Launched::by(platform, &Visit::instructor("tom", "bio").picking()).await;
    let videos = [campus.video_of(&teacher).await, campus.lecture_of(&teacher).await];
    let links = teacher.pick(platform, json!({"videos": videos})).await;
    assert_eq!(links.len(), 2);

    let anna = Launched::by(platform, &Visit::learner("anna", "copy").opening(&links[0])).await;
    let successor = Launched::by(platform, &Visit::instructor("sue", "copy").opening(&links[0])).await;
    for stranger in [&anna, &successor] {
        assert_eq!(stranger.json(LAUNCH).await["unconfirmed"], json!([]));
        assert_eq!(watch(stranger, &videos[0]).await, 404);
    }
    lend(&successor, &videos[0], &successor.course, 404).await;

    let teacher = Launched::by(platform, &Visit::instructor("tom", "copy").opening(&links[0])).await;
    let launch = teacher.json(LAUNCH).await;
    let ids: Vec<String> = launch["unconfirmed"].as_array().unwrap().iter().map(|video| text(&video["id"])).collect();
    assert!(ids.len() == 2 && videos.iter().all(|video| ids.contains(video)), "{launch}");
    assert_eq!(watch(&anna, &videos[0]).await, 404, "the launch of the owner is no confirmation");
    let confirmation = json!({"ids": ids, "lend": true});
    teacher.send(Method::POST, &format!("{}/videos", teacher.course_path()), confirmation, 200).await;
    let statuses = [watch(&anna, &videos[0]).await, watch(&anna, &videos[1]).await];
    assert_eq!(statuses, [404, 200], "only the second was for the whole original course");
    Launched::by(platform, &Visit::learner("anna", "copy").opening(&links[0])).await;
    assert_eq!(watch(&anna, &videos[0]).await, 200);
    assert_eq!(teacher.json(LAUNCH).await["unconfirmed"], json!([]));
}
