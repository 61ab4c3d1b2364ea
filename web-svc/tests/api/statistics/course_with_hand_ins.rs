//! A hand-in is never a lesson.

use reqwest::Method;
use serde_json::json;
use triton_testkit::Work;

use super::course::{text_at, view};
use crate::api::collections::{School, VIDEOS, collection, hand_ins::hand_in};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn hand_in_changes_no_figure_before_or_after_its_release() {
    let school = School::start(&[]).await;
    let School { web, people, editor, pupil, course, .. } = &school;
    editor.send(Method::PATCH, &collection(course, ""), json!({"takes_attendance": true}), 200).await;
    let lesson = web.video().of(&people.owner).within(course).create().await;
    pupil.send(Method::POST, &format!("{VIDEOS}/{lesson}/attendance"), view(&[[0, 1000]]), 204).await;
    web.round(Work::Statistics).await;
    let figures = async || {
        let list = editor.json(&collection(course, "/attendance")).await;
        let table = text_at(editor, &collection(course, "/attendance.csv")).await;
        (pupil.json(&collection(course, "/progress")).await, list, table)
    };
    let before = figures().await;
    assert_eq!(before.0["is_course_finished"], true);

    let id = hand_in(&school, pupil).await;
    editor.ready(&id).await;
    let homework = format!("{VIDEOS}/{id}");
    for is_released in [false, true] {
        editor.send(Method::PATCH, &homework, json!({"released": is_released}), 200).await;
        for person in [editor, pupil] {
            assert!(person.json(&homework).await["attendance"].is_null());
            person.send(Method::POST, &format!("{homework}/attendance"), view(&[[0, 1000]]), 409).await;
        }
        assert_eq!(figures().await, before);
    }
}
