//! The permission matrix of collections: each kind of person tries each way to a video.

use reqwest::Method;
use serde_json::{Value, json};

use super::{School, VIDEOS, collection, id, plays, segment, titles, unzip, upload};
use crate::{NO_ENCODING, support::callers::Caller};

pub(crate) const LATER: &str = "2199-01-01T00:00:00Z";

/// Returns the letter if all ways lead to the video, and nothing if none does.
fn agreed<const N: usize>(letter: &'static str, who: &Caller, ways: [bool; N]) -> &'static str {
    assert!(ways == [true; N] || ways == [false; N], "the ways of `{letter}` differ for {}: {ways:?}", who.name);
    if ways[0] { letter } else { "" }
}

async fn has(who: &Caller, path: &str, text: &str) -> bool {
    let (status, body) = who.get(path).await;
    status.is_success() && String::from_utf8_lossy(&body).contains(text)
}

/// `w`: watches it by its address. `l`: finds it in lists. `i`: finds it inside the collection. `m`: manages it.
/// `n`: watches it, but cannot download it.
async fn reach(who: &Caller, within: &str, video: &str) -> String {
    let (path, named) = (format!("{VIDEOS}/{video}"), format!("\"id\":\"{video}\""));
    let shown: Value = serde_json::from_slice(&who.get(&path).await.1).unwrap();
    let watch = [
        shown["id"] == video,
        shown["id"] == video && plays(who, &segment(&shown)).await,
        who.get(&format!("{path}/captions")).await.0 == 200,
        who.status(Method::GET, &format!("{path}/events")).await == 200,
    ];
    let download = [
        shown["download"].is_string(),
        who.get(&format!("{path}/download")).await.0 == 200,
        unzip(who, &format!("/api/v1/download?ids={video}")).await.len() == 1,
    ];
    let listed = [
        has(who, &format!("{VIDEOS}?all=true"), &named).await,
        has(who, &format!("{VIDEOS}?all=true&sort=title&tag=Cells"), &named).await,
        has(who, "/api/v1/search?q=mitosis", &named).await,
        has(who, "/api/v1/search?q=mitosis&match=best", &named).await,
    ];
    let inside = [
        has(who, &collection(within, "/videos"), &named).await,
        has(who, &collection(within, "/videos?q=cells"), &named).await,
        has(who, &format!("/api/v1/search?q=mitosis&collection={within}"), &named).await,
        has(who, &format!("/api/v1/search?q=mitosis&match=best&collection={within}"), &named).await,
        has(who, &collection(within, ""), "\"video_count\":1").await,
        has(who, &collection(within, ""), "poster.jpg").await,
    ];
    let downloads = !agreed("d", who, download).is_empty();
    assert!(watch[0] || !downloads, "{}", who.name);
    assert_eq!(unzip(who, &collection(within, "/download")).await.len() == 1, inside[0] && downloads, "{}", who.name);
    let only_watches = if watch[0] && !downloads { "n" } else { "" };
    let manage = [shown["can_manage"] == true, who.get(&format!("{path}/links")).await.0 == 200];
    [
        agreed("w", who, watch),
        agreed("l", who, listed),
        agreed("i", who, inside),
        agreed("m", who, manage),
        only_watches,
    ]
    .concat()
}

/// `o`: previews, embeds and media are open to everybody. `f`: the feed of the collection has it.
async fn openness(school: &School, within: &str, video: &str) -> String {
    let who = &school.people.anonymous;
    let open = [
        has(who, &format!("/v/{video}"), "Mitosis").await,
        has(who, &format!("/embed/{video}"), "Mitosis").await,
        has(who, &format!("/oembed?url={}/v/{video}", school.web.origin), "Mitosis").await,
        plays(who, &format!("/media/{video}/1/audio-0/init.mp4")).await,
    ];
    let feed = collection(within, "/feed.xml");
    [
        agreed("o", who, open),
        agreed("f", who, [has(who, &feed, video).await, has(&school.people.admin, &feed, video).await]),
    ]
    .concat()
}

/// `expected` is for everybody, then for a guest, a stranger with an account, the pupil, the editor and the owner.
pub(super) async fn check(school: &School, within: &str, video: &str, expected: &str) {
    let School { people, pupil, editor, .. } = school;
    let mut found = vec![openness(school, within, video).await];
    for who in [&people.anonymous, &people.creator, pupil, editor, &people.owner] {
        found.push(reach(who, within, video).await);
    }
    let found: Vec<&str> = found.iter().map(|letters| if letters.is_empty() { "-" } else { letters }).collect();
    assert_eq!(found.join(" "), expected);
}

pub(crate) async fn ready_lecture(school: &School) -> String {
    let video = school.lecture("Mitosis").await;
    school.edit(&video, json!({"tags": ["cells"]})).await;
    video
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn home_decides_every_way_to_its_videos() {
    let school = School::start(&[]).await;
    let (course, video) = (&school.course, &ready_lecture(&school).await);
    check(&school, course, video, "- - - wli wlim wlim").await;
    for (visibility, expected) in [
        ("internal", "- - wli wli wlim wlim"),
        ("unlisted", "o wi wi wi wlim wlim"),
        ("public", "of wli wli wli wlim wlim"),
    ] {
        school.edit_course(json!({"visibility": visibility})).await;
        check(&school, course, video, expected).await;
    }
    school.edit(video, json!({"visibility": "unlisted"})).await;
    check(&school, course, video, "of wi wi wi wlim wlim").await;
    school.edit(video, json!({"visibility": "public", "available_from": LATER})).await;
    check(&school, course, video, "- - - - wlim wlim").await;
    school.edit_course(json!({"visibility": "private"})).await;
    school.edit(video, json!({"visibility": "internal", "available_from": "2020-01-01T00:00:00Z"})).await;
    check(&school, course, video, "- - wl wli wlim wlim").await;

    school.edit(video, json!({"visibility": "private"})).await;
    school.edit_person(&school.editor, json!({"role": "viewer"})).await;
    check(&school, course, video, "- - - wli - wlim").await;
    school.edit(video, json!({"owner": "creator"})).await;
    check(&school, course, video, "- - wlm wli - wlim").await;
    assert_eq!(school.people.owner.status(Method::DELETE, &collection(course, "")).await, 204);
    check(&school, course, video, "- - wlm - - -").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn shortcuts_grant_nothing_and_unlisted_homes_stay_unknown() {
    let school = School::start(&[]).await;
    let School { people, pupil, editor, course, .. } = &school;
    let video = &ready_lecture(&school).await;
    let playlist = &editor.add_collection(json!({"title": "Best of", "visibility": "public"})).await;
    let add = json!({"ids": [video]});
    assert_eq!(
        editor.send(Method::POST, &collection(playlist, "/videos"), add.clone(), 200).await["hidden"],
        json!([])
    );
    check(&school, playlist, video, "- - - wli wlim wlim").await;
    let saved = id(&people.creator.json("/api/v1/saved").await);
    people.creator.send(Method::POST, &collection(&saved, "/videos"), add.clone(), 404).await;

    school.edit_course(json!({"visibility": "unlisted"})).await;
    check(&school, playlist, video, "o w w w wlim wlim").await;
    assert_eq!(
        people.creator.send(Method::POST, &collection(&saved, "/videos"), add, 200).await["hidden"],
        json!([video])
    );
    let path = format!("{VIDEOS}/{video}");
    for who in [&people.anonymous, pupil] {
        let shown = who.json(&path).await.to_string();
        assert!(!shown.contains(course) && !shown.contains("Biology"), "{shown}");
        assert_eq!(who.json(&format!("{path}?collection={course}")).await["collection"], json!(course));
        assert_eq!(titles(&who.json("/api/v1/collections?all=true").await), ["Best of"]);
    }
    assert_eq!(editor.json(&path).await["home"]["title"], "Biology");
    assert!(has(&people.anonymous, &format!("/c/{course}"), "noindex").await);

    let again =
        async |who: &Caller| upload(who, &school.clip, &[("visibility", "private")], 202).await["duplicate_of"].clone();
    assert_eq!([again(&people.creator).await, again(editor).await], [Value::Null, json!(video)]);
    school.edit_course(json!({"visibility": "private"})).await;
    assert!(!has(&people.anonymous, &format!("/c/{course}"), "Biology").await);
}

#[tokio::test]
async fn upload_into_a_collection_has_no_audience_of_its_own() {
    let school = School::start(NO_ENCODING).await;
    let video = upload(&school.people.owner, &school.clip, &[("collection", &school.course)], 202).await;
    assert_eq!([&video["visibility"], &video["collection"]], ["private", &school.course]);
}
