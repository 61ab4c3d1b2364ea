//! A lent video plays for a second class, and for nobody else.

use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use reqwest::Method;
use serde_json::{Value, json};
use triton_metadata::journal::{Change, Expect};
use triton_records::RecordKey;
use triton_testkit::eventually;

use super::{
    School, VIDEOS, collection, id, plays, segment, titles, token,
    ways_to_watch::{LATER, check, ready_lecture},
};
use crate::{
    NO_ENCODING, READY_DEADLINE,
    api::{accounts::many_people::user_id, statistics::course::view},
    support::callers::Caller,
};

/// A second course for `people.viewer`. `people.creator` owns it, and `people.owner` edits it.
pub(crate) async fn second_course(school: &School) -> String {
    school.edit_person(&school.people.viewer, json!({"groups": ["7c"]})).await;
    let course = json!({"title": "Second", "shared_with": {"groups": ["7c"]}, "editors": {"users": ["owner"]}});
    school.people.creator.add_collection(course).await
}

pub(crate) async fn lend(who: &Caller, video: &str, to: &str, status: u16) {
    who.send(Method::POST, &collection(to, "/videos"), json!({"ids": [video], "lend": true}), status).await;
}

async fn watches(who: &Caller, video: &str) -> bool {
    who.get(&format!("{VIDEOS}/{video}")).await.0 == 200
}

async fn open_link(school: &School, link: &Value, status: u16) -> Value {
    let path = format!("/api/v1/collection-links/{}", token(link));
    school.people.anonymous.send(Method::POST, &path, json!({}), status).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn loan_and_ends_decide_every_way_to_a_video() {
    let school = School::start(NO_ENCODING).await;
    let (owner, course) = (&school.people.owner, &school.course);
    let video = &owner_video(&school).await;
    lend(owner, video, course, 200).await;
    check(&school, course, video, "- - - wlin win wlim").await;
    school.edit_course(json!({"visibility": "public"})).await;
    check(&school, course, video, "f wlin wlin wlin wlin wlim").await;
    let loan = collection(course, &format!("/videos/{video}"));
    school.editor.send(Method::PATCH, &loan, json!({"available_from": LATER}), 200).await;
    check(&school, course, video, "- - - - win wlim").await;
    school.editor.send(Method::PATCH, &loan, json!({"available_from": null}), 200).await;
    school.edit(video, json!({"available_until": "2020-01-01T00:00:00Z"})).await;
    check(&school, course, video, "- - - - - wlim").await;
    school.edit(video, json!({"available_until": LATER, "collection": course})).await;
    school.edit_course(json!({"available_until": "2020-01-01T00:00:00Z"})).await;
    check(&school, course, video, "- - - - wlim wlim").await;
    school.edit_course(json!({"available_until": null, "archived": true})).await;
    check(&school, course, video, "of wli wli wli wlim wlim").await;
    assert!(owner.json(&format!("{VIDEOS}/{video}")).await["loans"].is_null(), "the borrower became the home");
}

/// A private video of the owner without a home.
async fn owner_video(school: &School) -> String {
    let video = ready_lecture(school).await;
    school.edit(&video, json!({"collection": null})).await;
    video
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn borrower_arranges_a_lent_video_but_cannot_pass_it_on() {
    let school = School::start(NO_ENCODING).await;
    let (owner, colleague) = (&school.people.owner, &school.people.creator);
    let (video, other) = (&school.lecture("Mitosis").await, &school.lecture("Meiosis").await);
    let second = &second_course(&school).await;
    let (path, target) = (format!("{VIDEOS}/{video}"), collection(second, ""));
    let link = colleague.send(Method::POST, &collection(second, "/links"), json!({"download": true}), 201).await;
    let ended = colleague.send(Method::POST, &collection(second, "/links"), json!({}), 201).await;
    colleague.send(Method::DELETE, &collection(second, &format!("/links/{}", id(&ended))), json!({}), 204).await;
    colleague.send(Method::PATCH, &target, json!({"available_until": LATER}), 200).await;
    lend(&school.editor, video, second, 404).await;
    lend(colleague, video, second, 404).await;
    lend(owner, video, second, 200).await;
    lend(owner, other, second, 200).await;

    colleague.send(Method::POST, &collection(second, "/videos"), json!({"ids": [other], "before": video}), 200).await;
    let opened = open_link(&school, &link, 200).await;
    assert_eq!(titles(&opened), ["Meiosis", "Mitosis"]);
    let by_guest = segment(&opened["items"][1]);
    assert!(plays(&school.people.anonymous, &by_guest).await);
    assert!(opened["collection"]["download"].is_null() && opened["items"][1]["download"].is_null());
    let download = by_guest.replace(&format!("/media/{video}/1/audio-0/init.mp4"), &format!("{path}/download"));
    assert_eq!(school.people.anonymous.get(&download).await.0, 404);

    colleague.send(Method::PATCH, &path, json!({"title": "Mine"}), 403).await;
    lend(colleague, video, &colleague.add_collection(json!({"title": "Third"})).await, 403).await;
    let copy = colleague.send(Method::POST, &collection(second, "/copy"), json!({"title": "Mine"}), 201).await;
    assert_eq!((&copy["video_count"], &copy["not_lent"][1]["title"]), (&json!(0), &json!("Mitosis")));
    for (method, rest, wider) in [
        (Method::PATCH, String::new(), json!({"visibility": "internal"})),
        (Method::PATCH, String::new(), json!({"shared_with": {"groups": ["7c", "7b"]}})),
        (Method::PATCH, String::new(), json!({"editors": {"users": ["owner", "editor"]}})),
        (Method::PATCH, String::new(), json!({"owner": "editor"})),
        (Method::PATCH, String::new(), json!({"available_until": null})),
        (Method::POST, "/links".to_owned(), json!({})),
        (Method::POST, format!("/links/{}/restore", id(&ended)), json!({})),
    ] {
        let refusal = colleague.send(method, &collection(second, &rest), wider, 403).await;
        assert!(refusal["detail"].as_str().unwrap().contains("“Mitosis”, “Meiosis”"), "{refusal}");
    }
    let shown = colleague.send(Method::PATCH, &target, json!({"title": "Ours", "shared_with": {}}), 200).await;
    assert_eq!((&shown["lent_count"], &shown["foreign_loans"][0]["id"]), (&json!(2), &json!(video)));
    owner.send(Method::PATCH, &target, json!({"shared_with": {"groups": ["7c"]}}), 200).await;

    // Each class knows only its own collection.
    let pupil = &school.people.viewer;
    for (who, foreign) in [(pupil, &school.course), (colleague, &school.course), (&school.pupil, second)] {
        let shown = who.json(&format!("{path}?collection={foreign}")).await.to_string();
        assert!(!shown.contains(foreign.as_str()), "{shown}");
        assert_ne!(shown.contains("Biology"), shown.contains("Ours"), "{shown}");
    }
    let managed = school.editor.json(&path).await;
    assert_eq!(managed["loans"], json!([{"collection": second, "title": "Ours", "lent_by": "owner"}]));
    assert_eq!(managed["audience"]["lent"], json!([{"kind": "guests"}, {"kind": "others"}]));

    let unlisted = owner.add_collection(json!({"title": "Parents", "visibility": "unlisted"})).await;
    lend(owner, video, &unlisted, 200).await;
    let managed = school.editor.json(&path).await;
    assert!(!managed.to_string().contains(&unlisted), "its id is its key");
    let handle = managed["loans"][1]["collection"].as_str().unwrap();
    school.editor.send(Method::DELETE, &format!("{path}/loans/{handle}"), json!({}), 204).await;
    assert!(!watches(&school.people.anonymous, video).await);

    let (by_pupil, at_home) = (segment(&pupil.json(&path).await), segment(&school.pupil.json(&path).await));
    let loan = collection(second, &format!("/videos/{video}"));
    colleague.send(Method::PATCH, &loan, json!({"available_from": LATER}), 200).await;
    assert!(!plays(pupil, &by_pupil).await && !plays(pupil, &by_guest).await && plays(pupil, &at_home).await);
    assert_eq!(titles(&open_link(&school, &link, 200).await), ["Meiosis"]);

    // A video in the trash does not block the collection, and does not return to a wider audience.
    colleague.send(Method::DELETE, &loan, json!({}), 204).await;
    owner.send(Method::DELETE, &format!("{VIDEOS}/{other}"), json!({}), 204).await;
    colleague.send(Method::PATCH, &target, json!({"visibility": "internal"}), 200).await;
    owner.send(Method::POST, &format!("{VIDEOS}/{other}/restore"), json!({}), 200).await;
    assert!(!watches(pupil, other).await && !watches(pupil, video).await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn loan_ends_with_the_right_of_its_lender_unless_it_is_handed_on() {
    let school = School::start(NO_ENCODING).await;
    let School { people, editor, .. } = &school;
    let (admin, pupil) = (&people.admin, &people.viewer);
    let (video, second) = (&school.lecture("Mitosis").await, &second_course(&school).await);
    let (path, home, target) = (format!("{VIDEOS}/{video}"), collection(&school.course, ""), collection(second, ""));
    let (person, editors) = (format!("/api/v1/users/{}", user_id(admin, "editor").await), json!({"users": ["editor"]}));
    admin.send(Method::PATCH, &target, json!({"editors": editors}), 200).await;
    for (path, change, undo) in [
        (&home, json!({"editors": {}}), json!({"editors": {"groups": ["teachers"]}})),
        (&target, json!({"editors": {}}), json!({"editors": editors})),
        (&path, json!({"collection": null}), json!({"collection": school.course})),
        (&person, json!({"groups": []}), json!({"groups": ["teachers"]})),
        (&person, json!({"role": "viewer"}), json!({"role": "creator"})),
    ] {
        lend(editor, video, second, 200).await;
        let address = segment(&pupil.json(&format!("{VIDEOS}/{video}")).await);
        assert!(plays(pupil, &address).await);
        admin.send(Method::PATCH, path, change.clone(), 200).await;
        admin.send(Method::PATCH, path, undo, 200).await;
        assert!(!watches(pupil, video).await && !plays(pupil, &address).await, "{change}");
    }

    // The loan needs both the videos and the course of the person who leaves.
    let own = &people.owner.add_collection(json!({"title": "Third", "shared_with": {"groups": ["7c"]}})).await;
    lend(&people.owner, video, own, 200).await;
    school.edit_course(json!({"archived": true, "available_until": "2020-01-01T00:00:00Z"})).await;
    let leaver = format!("/api/v1/users/{}", user_id(admin, "owner").await);
    assert_eq!(admin.json(&format!("{leaver}/belongings")).await["loans"], 1);
    let left = admin.send(Method::PATCH, &format!("{leaver}/belongings"), json!({"owner": "creator"}), 200).await;
    admin.send(Method::DELETE, &leaver, json!({}), 204).await;
    assert_eq!((&left["loans"], &admin.json(&path).await["loans"][0]["lent_by"]), (&json!(0), &json!("creator")));
    admin.send(Method::DELETE, &home, json!({}), 204).await;
    assert!(watches(pupil, video).await, "the end, the archiving and the deletion of the home end no loan");

    let heir = format!("/api/v1/users/{}/removal", user_id(admin, "creator").await);
    admin.send(Method::POST, &heir, json!({"trash_videos": true}), 204).await;
    assert!(watches(admin, video).await && !watches(pupil, video).await, "a lent video is spared, but its loan ends");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn janitor_ends_a_loan_whose_lender_lost_the_right_just_before_a_crash() {
    let mut school = School::start(NO_ENCODING).await;
    let (video, second) = (&school.lecture("Mitosis").await, &second_course(&school).await);
    lend(&school.people.owner, video, second, 200).await;
    let key = RecordKey::from(RecordKey::collection(second.parse().unwrap()));
    let record = json!({"v": 1, "id": second, "title": "Second", "description": "", "order": "manual", "visibility": "internal",
        "access": {}, "editors": {"users": [], "groups": []}, "links": [], "hand_in_links": [], "created_at": school.web.now()});
    assert!(watches(&school.people.viewer, video).await);
    school
        .web
        .running()
        .journal()
        .commit(Change::new().put_imported(key, Expect::Anything, &record).unwrap())
        .await
        .unwrap();
    school.web.restart().await;
    eventually(READY_DEADLINE, async || !watches(&school.people.viewer, video).await).await;
    assert_eq!(school.people.viewer.json(&collection(second, "")).await["video_count"], 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn copy_lends_the_lessons_in_order_and_has_its_own_attendance() {
    let mut school = School::start(NO_ENCODING).await;
    let (owner, pupil) = (school.people.owner.clone(), school.people.viewer.clone());
    let (first, second) = (school.lecture("Mitosis").await, school.lecture("Meiosis").await);
    let foreign = school.web.video().of(&school.people.creator).title("Guest talk").create().await;
    let places = json!({"ids": [foreign, first]});
    owner.send(Method::POST, &collection(&school.course, "/videos"), places, 200).await;
    school.edit_course(json!({"takes_attendance": true, "due_at": LATER})).await;
    owner.send(Method::POST, &collection(&school.course, "/links"), json!({}), 201).await;
    school.pupil.send(Method::POST, &collection(&school.course, "/copy"), json!({"title": "Mine"}), 403).await;
    let copy = owner.send(Method::POST, &collection(&school.course, "/copy"), json!({"title": "7c"}), 201).await;
    assert_eq!(copy["not_lent"], json!([{"id": foreign, "title": "Guest talk"}]));
    let copied = ["visibility", "has_links", "takes_attendance", "due_at"].map(|field| copy[field].clone());
    assert_eq!(copied, [json!("private"), json!(false), json!(false), Value::Null]);
    let copy = &id(&copy);
    assert_eq!(school.pupil.get(&collection(copy, "")).await.0, 404);
    let class = json!({"shared_with": {"users": ["viewer"]}, "takes_attendance": true});
    owner.send(Method::PATCH, &collection(copy, ""), class, 200).await;
    assert_eq!(titles(&pupil.json(&collection(copy, "/videos")).await), ["Meiosis", "Mitosis"]);

    // The pupil comes from a search, and so names no collection.
    let path = format!("{VIDEOS}/{second}");
    let shown = pupil.json(&path).await;
    let report = format!("{path}/attendance?collection={copy}");
    assert_eq!(shown["attendance"], json!({"report": report, "title": "7c", "owner": "owner"}));
    assert_eq!(shown["takes_attendance"], false);
    for (who, path, status) in [
        (&pupil, format!("{path}/attendance"), 409),
        (&pupil, report.clone(), 204),
        (&school.pupil, report, 409),
        (&school.pupil, format!("{path}/attendance"), 204),
    ] {
        who.send(Method::POST, &path, view(&[[0, 1000]]), status).await;
    }
    school.web.restart().await;
    for (course, name) in [(copy, "viewer"), (&school.course, "pupil")] {
        let list = owner.json(&collection(course, "/attendance")).await["items"].clone();
        assert_eq!(
            (&list[0]["name"], &list[0]["videos"][0]["id"], &list[1]),
            (&json!(name), &json!(second), &Value::Null)
        );
    }

    let editors = json!({"editors": {"users": ["creator"]}});
    owner.send(Method::PATCH, &collection(copy, ""), editors, 200).await;
    school.edit(&second, json!({"available_until": "2020-01-01T00:00:00Z"})).await;
    let list = school.people.creator.json(&collection(copy, "/attendance")).await;
    assert_eq!(list["items"][0]["name"], "viewer", "the record outlasts the video's end");

    let hidden = async |course: &str| {
        let list = owner.json(&collection(course, "/videos")).await;
        list["items"].as_array().unwrap().iter().filter(|video| video["hidden_from_audience"] == true).count()
    };
    let third = owner.add_collection(json!({"title": "7d", "shared_with": {"users": ["creator"]}})).await;
    owner.send(Method::POST, &collection(&third, "/videos"), json!({"ids": [first, foreign]}), 200).await;
    assert_eq!(hidden(&third).await, 1, "a shortcut to a lesson grants nothing");
    let again = owner.send(Method::POST, &collection(&third, "/copy"), json!({"title": "7e"}), 201).await;
    assert_eq!(again["video_count"], 0, "neither does its copy");
    lend(&owner, &first, &third, 200).await;
    assert_eq!(hidden(&third).await, 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn addresses_end_with_their_time_and_the_archive_closes_only_lists_and_hand_ins() {
    let school = School::start(NO_ENCODING).await;
    let School { people, pupil, course, .. } = &school;
    let (video, second) = (&school.lecture("Mitosis").await, &second_course(&school).await);
    let path = format!("{VIDEOS}/{video}");
    lend(&people.owner, video, second, 200).await;
    let link = people.owner.send(Method::POST, &collection(course, "/links"), json!({"download": true}), 201).await;
    let hand_in = people.owner.send(Method::POST, &collection(course, "/hand-in-links"), json!({}), 201).await;
    let hand_in = format!("/api/v1/hand-in-links/{}", token(&hand_in));
    pupil.send(Method::PUT, &collection(course, "/pin"), json!({}), 204).await;
    for (is_archived, listed) in [(true, 0), (false, 1)] {
        school.edit_course(json!({"archived": is_archived})).await;
        for query in ["", "?pinned=true"] {
            assert_eq!(titles(&pupil.json(&format!("/api/v1/collections{query}")).await).len(), listed);
        }
        assert_eq!(titles(&school.editor.json("/api/v1/collections?archived=true").await).len(), 1 - listed);
        assert_eq!(people.anonymous.get(&hand_in).await.0, if is_archived { 404 } else { 200 });
        let status = if is_archived { 409 } else { 201 };
        people.owner.send(Method::POST, &collection(course, "/hand-in-links"), json!({}), status).await;
    }

    let before = segment(&pupil.json(&path).await);
    let in_hours = |hours: i64| -> Timestamp { school.web.now() + SignedDuration::from_hours(hours) };
    people
        .owner
        .send(Method::PATCH, &path, json!({"available_from": LATER, "available_until": in_hours(1)}), 422)
        .await;
    school.edit_course(json!({"available_until": in_hours(1)})).await;
    assert!(!plays(pupil, &before).await, "this address would outlast the end");
    school.edit(video, json!({"available_until": in_hours(3)})).await;
    let opened = open_link(&school, &link, 200).await;
    let addresses = [
        &pupil.json(&path).await,
        &opened["items"][0],
        &people.viewer.json(&path).await,
        &school.editor.json(&path).await,
    ]
    .map(segment);
    for expected in [[true; 4], [false, false, true, true], [false, false, false, true]] {
        for (address, expected) in addresses.iter().zip(expected) {
            assert_eq!(plays(pupil, address).await, expected, "{address}");
        }
        for download in [&opened["collection"]["download"], &opened["items"][0]["download"]] {
            assert_eq!(people.anonymous.get(download.as_str().unwrap()).await.0 == 200, expected[1]);
        }
        school.web.clock().advance(Duration::from_hours(2));
    }
    open_link(&school, &link, 404).await;
    assert_eq!(people.anonymous.get(&hand_in).await.0, 404);
    assert_eq!(school.editor.json(&path).await["audience"]["withheld"], "ended");
}
