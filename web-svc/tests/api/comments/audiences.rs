//! One class never reads the comments of another.

use reqwest::Method;
use serde_json::json;

use super::{allow, lesson, notices, questions, read, write};
use crate::{
    api::{
        accounts::many_people::token,
        collections::{School, collection, hand_ins, loans},
    },
    support::callers::Caller,
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn each_class_has_its_own_discussion() {
    let (school, video) = lesson().await;
    let School { people, editor, pupil, course, .. } = &school;
    let (id, second) = (video.rsplit('/').next().unwrap(), loans::second_course(&school).await);
    let (other_pupil, colleague, comments) = (&people.viewer, &people.creator, format!("{video}/comments"));
    loans::lend(&people.owner, id, &second, 200).await;
    let first = write(pupil, &video, json!({"text": "7b asks"}), 201).await;
    write(other_pupil, &video, json!({"text": "too early"}), 403).await;
    allow(colleague, &collection(&second, "")).await;
    write(other_pupil, &video, json!({"text": "7c asks"}), 201).await;

    for reader in [other_pupil, colleague] {
        let page = reader.json(&format!("{comments}?comment={first}")).await.to_string();
        assert!(page.contains("7c asks") && !page.contains("7b asks") && !page.contains(course), "{page}");
        for query in [format!("collection={course}"), "own=true".to_owned()] {
            assert_eq!(reader.get(&format!("{comments}?{query}")).await.0, 404);
        }
        write(reader, &video, json!({"text": "no", "reply_to": first}), 404).await;
        assert_eq!(reader.status(Method::DELETE, &format!("{comments}/{first}")).await, 404);
    }
    for reader in [pupil, editor] {
        assert_eq!(read(reader, &video, "").await, ["7b asks"]);
        assert_eq!(reader.get(&format!("{comments}?collection={second}")).await.0, 404);
    }
    assert_eq!([questions(editor).await, questions(colleague).await], [["7b asks"], ["7c asks"]]);
    assert_eq!(notices(colleague).await, ["question"]);

    // A public video has its own discussion, and so has a collection with a shortcut to it.
    people.owner.send(Method::PATCH, &video, json!({"visibility": "public", "allow_comments": true}), 200).await;
    assert_eq!(people.anonymous.get(&comments).await.0, 401);
    write(other_pupil, &video, json!({"text": "for everybody"}), 201).await;
    assert_eq!(read(pupil, &video, "own=true").await, ["for everybody"]);
    let club = colleague.add_collection(json!({"title": "Club", "shared_with": {"groups": ["7c"]}})).await;
    write(other_pupil, &video, json!({"text": "club", "collection": club}), 404).await;
    colleague.send(Method::POST, &collection(&club, "/videos"), json!({"ids": [id]}), 200).await;
    write(other_pupil, &video, json!({"text": "club", "collection": club}), 201).await;

    assert_eq!(people.owner.status(Method::DELETE, &format!("{video}/loans/{second}")).await, 204);
    assert_eq!(other_pupil.get(&format!("{comments}?collection={second}")).await.0, 404);
    assert_eq!(questions(colleague).await, ["club"]);

    // After a move, the new home finds its own earlier comments, and not those of the former home.
    people.owner.send(Method::PATCH, &video, json!({"collection": second}), 200).await;
    assert_eq!(read(other_pupil, &video, &format!("comment={first}")).await, ["7c asks"]);
    assert!(questions(editor).await.is_empty() && notices(editor).await.is_empty());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn private_threads_and_feedback_stay_private() {
    let (school, video) = lesson().await;
    let School { people, editor, pupil, course, .. } = &school;
    let classmate = &people.admin.add_person("classmate", "viewer", &["7b"]).await;
    let shy = write(pupil, &video, json!({"text": "shy", "private": true, "at_ms": 500}), 201).await;
    write(editor, &video, json!({"text": "answer", "reply_to": shy}), 201).await;
    write(classmate, &video, json!({"text": "no", "reply_to": shy}), 404).await;
    assert_eq!(read(pupil, &video, "").await, ["shy", "answer"]);
    let page = classmate.json(&format!("{video}/comments?comment={shy}")).await;
    assert_eq!([&page["items"], &page["marks"], &page["linked"]], [&json!([]), &json!([]), &json!(null)]);
    assert_eq!(notices(pupil).await, ["reply"]);

    // This sender is not in the audience of the course.
    let (sender, file) = (&people.viewer, std::fs::read(&school.clip).unwrap());
    let link = editor.send(Method::POST, &collection(course, "/hand-in-links"), json!({}), 201).await;
    let upload = hand_ins::begin(sender, token(&link), file.len()).await.unwrap();
    assert_eq!(hand_ins::append(sender, &upload, token(&link), &file).await, 204);
    let homework = upload.replace("uploads", "videos");
    let feedback = write(editor, &homework, json!({"text": "Speak up"}), 201).await;
    assert_eq!(notices(sender).await, ["feedback"]);
    write(sender, &homework, json!({"text": "I will", "reply_to": feedback}), 201).await;
    editor.send(Method::PATCH, &homework, json!({"released": true}), 200).await;
    write(classmate, &homework, json!({"text": "Nice"}), 201).await;
    write(classmate, &homework, json!({"text": "It is copied", "private": true}), 201).await;
    assert_eq!(read(classmate, &homework, "").await, ["It is copied", "Nice"]);
    assert_eq!(read(sender, &homework, "").await, ["Speak up", "I will"]);
    assert!(!sender.json(&format!("{homework}/comments?comment={feedback}")).await.to_string().contains(course));

    let count = async |caller: &Caller| caller.json(&collection(course, "")).await["comment_count"].as_u64();
    let before = count(editor).await.unwrap();
    write(editor, &homework, json!({"text": "Better", "reply_to": feedback}), 201).await;
    write(sender, &homework, json!({"text": "Is it long enough?"}), 201).await;
    assert_eq!(count(editor).await, Some(before), "feedback outlives the collection");
    write(classmate, &homework, json!({"text": "Sorry"}), 201).await;
    assert_eq!([count(editor).await, count(classmate).await], [Some(before + 1), None]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn feedback_works_while_comments_are_off() {
    let (school, _) = lesson().await;
    let School { people, editor, pupil, course, .. } = &school;
    let classmate = people.admin.add_person("mia", "viewer", &["7b"]).await;
    let homework = format!("/api/v1/videos/{}", hand_ins::hand_in(&school, pupil).await);
    editor.send(Method::PATCH, &homework, json!({"released": true}), 200).await;
    write(&classmate, &homework, json!({"text": "Boring"}), 201).await;
    editor.send(Method::PATCH, &collection(course, ""), json!({"allow_comments": false}), 200).await;

    write(editor, &homework, json!({"text": "Speak up"}), 201).await;
    assert_eq!(read(pupil, &homework, "").await, ["Speak up"]);
    assert!(read(&classmate, &homework, "").await.is_empty());
    editor.send(Method::PATCH, &collection(course, ""), json!({"allow_comments": true}), 200).await;
    assert_eq!(read(&classmate, &homework, "").await, ["Boring"]);
}
