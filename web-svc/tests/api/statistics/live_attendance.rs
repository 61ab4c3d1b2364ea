//! Watching a broadcast counts like watching its recording.

use reqwest::Method;
use serde_json::json;
use triton_testkit::{Work, eventually, rtmp_argument};

use super::course::{played_path, text_at, view};
use crate::{
    READY_DEADLINE,
    api::collections::{School, collection},
    support::{callers::Caller, room::Room},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn broadcast_counts_after_its_end_without_the_times_that_had_no_signal() {
    let school = School::start(&[&rtmp_argument(), "--transcode-slots", "0"]).await;
    let School { web, people, pupil, course, .. } = &school;
    let (owner, latecomer) = (&people.owner, people.admin.add_person("tom", "viewer", &["7b"]).await);
    owner.send(Method::PATCH, &collection(course, ""), json!({"takes_attendance": true}), 200).await;
    let room = Room::of(owner, json!({"title": "Cells", "collection": course})).await;
    let clip = room.clip(4, "256:144", "");
    room.send_all("", &clip, "").await;
    let path = room.next_video("").await;
    let video = room.wait(&path, |video| video["playable"] == true).await;
    let live = room.folder(&video, "144p").await;
    let wait_for_filler = async || eventually(READY_DEADLINE, async || room.edge(&live).await.is_filler).await;

    wait_for_filler().await;
    let first_part = room.edge(&live).await.recorded;
    room.send_all("", &clip, "").await;
    room.wait_for_segments(&live, 9).await;
    wait_for_filler().await;
    let edge = room.edge(&live).await;
    let [first_ms, edge_ms] = [first_part, edge.number].map(|segments| u64::from(segments) * 960);

    let attendance = format!("{path}/attendance");
    let attend = async |person: &Caller, range_ms| person.send(Method::POST, &attendance, view(&[range_ms]), 204).await;
    attend(pupil, [0, 2000]).await;
    pupil.send(Method::POST, &played_path(&video), view(&[[0, 2000]]), 204).await;
    web.round(Work::Statistics).await;
    attend(pupil, [2000, edge_ms]).await;
    attend(&latecomer, [first_ms, edge_ms]).await;
    web.round(Work::Statistics).await;
    assert_eq!(pupil.json(&attendance).await["finished"], false, "the broadcast may go on");
    assert_eq!(owner.json(&format!("{path}/statistics")).await["watched_ms"], 2000);

    room.end(&path).await;
    let ended = room.wait(&path, |video| video["download"].is_string()).await;
    assert!(ended["duration_ms"].as_u64().unwrap() < edge_ms, "the wait for the sender is left out");
    assert_eq!(pupil.json(&collection(course, "/progress")).await["is_course_finished"], true);
    let table = text_at(owner, &collection(course, "/attendance.csv")).await;
    assert!(table.contains(",1,100\r\ntom,"), "{table}");
    let percent = latecomer.json(&attendance).await["watched"]["percent"].as_u64().unwrap();
    assert!((40..=60).contains(&percent) && table.ends_with(&format!(",0,{percent}\r\n")), "{table}");

    latecomer.send(Method::POST, &format!("{attendance}?generation=1"), view(&[[0, first_ms]]), 204).await;
    assert_eq!(latecomer.json(&attendance).await["watched"]["percent"], 100);
}
