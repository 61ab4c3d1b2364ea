//! Edits of many videos, their dates and tags, duplicates, and the move to another installation.

use reqwest::Method;
use serde_json::{Value, json};
use triton_testkit::clips;

use super::{School, VIDEOS, collection, id, titles, token, upload};
use crate::{
    NO_ENCODING,
    support::{
        callers::{Caller, People},
        test_app::TestApp,
    },
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_forbidden_video_changes_nothing() {
    let school = School::start(NO_ENCODING).await;
    let School { people, course, .. } = &school;
    let owner = &people.owner;
    // More than one commit takes.
    let mut ids = Vec::new();
    for _ in 0..130 {
        let request =
            owner.request(Method::POST, "/api/v1/uploads?visibility=private").header("tus-resumable", "1.0.0");
        let answer = request.header("upload-length", 9).send().await.unwrap();
        ids.insert(0, answer.headers()["location"].to_str().unwrap().rsplit('/').next().unwrap().to_owned());
    }
    ids.push(owner.upload(&school.clip, "internal").await);
    let set = json!({"collection": course, "add_tags": ["Exam"]});
    for (visibility, status) in [("public", 403), ("private", 404)] {
        let with_foreign = [ids.clone(), vec![people.creator.upload(&school.clip, visibility).await]].concat();
        owner.send(Method::PATCH, VIDEOS, json!({"ids": with_foreign, "set": set}), status).await;
    }
    let planned = owner.send(Method::PATCH, VIDEOS, json!({"ids": ids, "set": set, "dry_run": true}), 200).await;
    assert_eq!(planned["more_visible"], json!([ids[130]]));
    assert_eq!(owner.json(&collection(course, "")).await["video_count"], 0);

    owner.send(Method::PATCH, VIDEOS, json!({"ids": ids, "set": set}), 200).await;
    let last = owner.json(&collection(course, &format!("/videos?after={}", ids[90]))).await;
    assert_eq!(last["items"].as_array().unwrap().iter().map(id).collect::<Vec<_>>(), ids[91..]);
    assert_eq!(owner.json("/api/v1/my-videos").await["tags"], json!([{"name": "Exam", "count": 131}]));

    let pair = [ids[130].clone(), school.lecture("Second").await];
    let bytes = school.clip.metadata().unwrap().len();
    school.edit_person(&school.editor, json!({"quota_bytes": 2 * bytes - 1})).await;
    for (ids, name, status) in [(&pair[..], "editor", 507), (&pair[..], "pupil", 422), (&pair[..1], "editor", 200)] {
        owner.send(Method::PATCH, VIDEOS, json!({"ids": ids, "set": {"owner": name}}), status).await;
    }
    assert_eq!(school.editor.json("/api/v1/my-videos").await["original_bytes"], bytes);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn dates_come_from_the_file_and_equal_files_are_noticed() {
    let school = School::start(NO_ENCODING).await;
    let (owner, dir) = (&school.people.owner, school.dir.path());
    let tagged = dir.join("VID-20200101-WA0001.mp4");
    let source = ["-f", "lavfi", "-i", "testsrc2=s=160x90:d=1", "-metadata", "creation_time=2019-07-12T14:12:13Z"];
    clips::generate(&tagged, &source);
    let named = clips::padded_clip(dir, "PXL_20210304_050607123.mp4", 9 << 20);
    let mut content = std::fs::read(&named).unwrap();
    *content.last_mut().unwrap() ^= 1;
    std::fs::write(dir.join("other end.mp4"), &content).unwrap();
    let mut uploaded = Vec::new();
    for (file, title) in
        [(&named, "named"), (&dir.join("other end.mp4"), "plain"), (&tagged, "tagged"), (&named, "again")]
    {
        uploaded.push(upload(owner, file, &[("title", title), ("tags", &format!("Summer, {title}s"))], 202).await);
    }
    let field = |name: &str| uploaded.iter().map(|video| video[name].clone()).collect::<Value>();
    assert_eq!(
        field("recorded_at"),
        json!(["2021-03-04T05:06:07Z", null, "2019-07-12T14:12:13Z", "2021-03-04T05:06:07Z"])
    );
    assert_eq!(field("duplicate_of"), json!([null, null, null, id(&uploaded[0])]));
    let hashes: Vec<String> = content.chunks(8 << 20).map(|part| blake3::hash(part).to_string()).collect();
    let file = json!({"len_bytes": content.len(), "part_hashes": hashes});
    assert_eq!(titles(&owner.send(Method::POST, "/api/v1/duplicates", file, 200).await), ["plain"]);

    school.edit(&id(&uploaded[3]), json!({"recorded_at": "1965-01-01T00:00:00Z", "remove_tags": ["SUMMER"]})).await;
    let list = async |query: &str| titles(&owner.json(&format!("{VIDEOS}?{query}")).await).join(" ");
    assert_eq!(
        [list("sort=recorded").await, list("tag=summer").await],
        ["plain named tagged again", "tagged plain named"]
    );
    let next = owner.json(&format!("{VIDEOS}?sort=recorded-oldest&limit=1")).await["next_cursor"].clone();
    assert_eq!(
        list(&format!("sort=recorded-oldest&q=summer&cursor={}", next.as_str().unwrap())).await,
        "tagged named plain"
    );
    upload(owner, &named, &[("recorded_at", "yesterday")], 400).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn first_administrator_keeps_the_library_from_before_accounts() {
    let (web, dir) = (TestApp::start(NO_ENCODING).await, tempfile::tempdir().unwrap());
    let local = Caller::anonymous(&web.origin);
    let video = local.upload(&clips::clip(dir.path(), "clip.mp4", 1, "160x90"), "private").await;
    let saved = collection(&id(&local.json("/api/v1/saved").await), "/videos");
    local.send(Method::POST, &saved, json!({"ids": [video]}), 200).await;
    let people = People::set_up(&web).await;
    for (person, count) in [(&people.admin, 1), (&people.owner, 0)] {
        assert_eq!(titles(&person.json(&format!("{VIDEOS}?mine=true&all=true")).await).len(), count);
        assert_eq!(person.json("/api/v1/my-videos").await["count"], count);
        assert_eq!(person.json("/api/v1/saved").await["video_count"], count);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn collections_move_with_an_export() {
    let school = School::start(NO_ENCODING).await;
    let School { people, pupil, course, .. } = &school;
    let (first, second) = (school.lecture("First").await, school.lecture("Second").await);
    people.owner.send(Method::POST, &collection(course, "/videos"), json!({"ids": [first]}), 200).await;
    pupil
        .send(
            Method::POST,
            &collection(&id(&pupil.json("/api/v1/saved").await), "/videos"),
            json!({"ids": [second]}),
            200,
        )
        .await;
    let link = token(&people.owner.send(Method::POST, &collection(course, "/links"), json!({}), 201).await);
    for with_people in [true, false] {
        let file = people.admin.get(&format!("/api/v1/admin/metadata?people={with_people}")).await.1;
        assert_eq!(String::from_utf8_lossy(&file).contains("\"saved/"), with_people);
        let new = TestApp::start(NO_ENCODING).await;
        let guest = Caller::anonymous(&new.origin);
        let import = guest.request(Method::POST, "/api/v1/admin/metadata?without_nodes=true");
        import
            .header("content-type", "application/x-ndjson")
            .body(file)
            .send()
            .await
            .unwrap()
            .error_for_status()
            .unwrap();
        let shared = guest.send(Method::POST, &format!("/api/v1/collection-links/{link}"), json!({}), 200).await;
        assert_eq!(titles(&shared), ["Second", "First"]);
        if with_people {
            let pupil = guest.sign_in("pupil").await;
            assert_eq!(titles(&pupil.json(VIDEOS).await), ["Second", "First"]);
            assert_eq!(pupil.json("/api/v1/saved").await["video_count"], 1);
        }
    }
}
