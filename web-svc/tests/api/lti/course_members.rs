//! Only the platform decides who is in a course.

use reqwest::Method;
use serde_json::json;
use triton_testkit::{Dialect, MemberList, Work};

use super::{Campus, DIALECTS, VIDEOS, items, text, watch};
use crate::support::callers::People;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leavers_stop_being_expected_without_anybody_asking() {
    let campus = Campus::start(Dialect::Moodle).await;
    let teacher = campus.instructor("tom", "bio").await;
    let (anna, _) = (campus.learner("anna", "bio").await, campus.learner("ben", "bio").await);
    teacher.send(Method::PATCH, &teacher.course_path(), json!({"takes_attendance": true}), 200).await;
    let list = format!("{}/attendance?everybody=true", teacher.course_path());
    let missing = async || teacher.json(&list).await["not_begun"].as_array().unwrap().clone();
    assert_eq!(missing().await.len(), 2);
    campus.platform.unenrol("ben", "bio");
    campus.web.pass_hours(7);
    campus.web.round(Work::CourseMembers).await;
    assert_eq!(missing().await.len(), 1);
    assert_eq!(missing().await[0]["name"], anna.user().await["name"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_a_complete_list_of_members_removes_people() {
    for dialect in DIALECTS {
        let campus = Campus::start(dialect).await;
        let (platform, teacher) = (&campus.platform, campus.instructor("tom", "bio").await);
        let (lecture, check) = (campus.lecture_of(&teacher).await, format!("{}/member-check", teacher.course_path()));
        let mut learners = Vec::new();
        // The list of Canvas has three pages, and the last of them names Zoe.
        for subject in ["anna", "ben", "cleo", "dan", "zoe"] {
            learners.push(campus.learner(subject, "bio").await);
        }
        let chemist = campus.learner("ben", "chem").await;
        let watching = async || {
            let statuses =
                futures_util::future::join_all(learners.iter().map(|learner| watch(learner, &lecture))).await;
            statuses.iter().map(|status| *status == 200).collect::<Vec<_>>()
        };
        platform.unenrol("ben", "bio");
        platform.suspend("cleo", "bio");
        for list in [MemberList::Failing, MemberList::Partial, MemberList::Empty] {
            platform.set_member_list(list);
            teacher.send(Method::POST, &check, json!({}), 409).await;
            assert_eq!(watching().await, [true; 5], "{list:?}");
        }
        platform.set_member_list(MemberList::Complete);
        learners[0].send(Method::POST, &check, json!({}), 403).await;
        assert_eq!(teacher.send(Method::POST, &check, json!({}), 200).await, json!({"listed": 4, "removed": 2}));
        assert_eq!(watching().await, [true, false, false, true, true]);
        assert_eq!(chemist.get(&chemist.course_path()).await.0, 200);
        assert_eq!(watch(&campus.learner("ben", "bio").await.caller, &lecture).await, 200, "he has returned");

        // The platform now lists Tom as a learner.
        let (demoted, patch) = (campus.learner("tom", "bio").await, json!({"title": "Mine"}));
        demoted.send(Method::PATCH, &teacher.course_path(), patch.clone(), 403).await;
        teacher.send(Method::POST, &check, json!({}), 200).await;
        teacher.send(Method::PATCH, &teacher.course_path(), patch, 403).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn groups_and_names_change_no_membership() {
    let campus = Campus::start(Dialect::Moodle).await;
    let People { admin, viewer, .. } = &campus.people;
    let (teacher, anna) = (campus.instructor("tom", "bio").await, campus.learner("anna", "bio").await);
    let (lecture, user) = (campus.lecture_of(&teacher).await, anna.user().await);
    assert!(items(&admin.json("/api/v1/groups").await).is_empty());

    let file = format!("User name,Group\nviewer,Course bio\n{},7b\n", text(&user["name"]));
    assert_eq!(admin.request(Method::POST, "/api/v1/user-imports").body(file).send().await.unwrap().status(), 200);
    admin.send(Method::PATCH, "/api/v1/groups?name=7b", json!({"name": "8b"}), 200).await;
    let person = format!("/api/v1/users/{}", text(&user["id"]));
    admin.send(Method::PATCH, &person, json!({"groups": [], "display_name": "Anne"}), 200).await;
    teacher.send(Method::PATCH, &teacher.course_path(), json!({"title": "Biology", "shared_with": {}}), 200).await;
    assert_eq!([watch(&anna, &lecture).await, watch(viewer, &lecture).await], [200, 404]);

    let again = campus.learner("anna", "bio").await;
    assert_eq!((&again.user().await["id"], &again.course), (&user["id"], &anna.course));
    assert_eq!(again.json(&format!("{VIDEOS}/{lecture}")).await["home"]["title"], "Biology");
}
