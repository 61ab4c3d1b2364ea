//! Folders, meetings, yt-dlp and PeerTube.

use serde_json::json;

use super::shell::{SRT, Shell, VTT, assert_fields, assert_remark, entry, languages, texts};

#[tokio::test]
async fn folder_becomes_a_private_collection_in_natural_order() {
    let shell = Shell::start().await;
    for name in ["Lesson 10", "Lesson 2", "lesson 1", "Lesson 1.5", "Single/PXL_20250712_141213123", "._Lesson 2"] {
        shell.write(&format!("Biology/{name}.mp4"), shell.clip(1));
    }
    for name in ["Lesson 2.srt", "Lesson 2.en.forced.srt", "Lesson 2.en.srt", "Lesson 1.5.de-DE.srt", "Other.srt"] {
        shell.write(&format!("Biology/{name}"), SRT);
    }
    shell.write(
        "Biology/Lesson 10.nfo",
        "<movie><title>Plants</title><plot>Green</plot><aired>2001-02-03</aired><tag>a</tag></movie>",
    );
    for name in ["lesson 1", "Single/movie"] {
        shell.write(&format!("Biology/{name}.nfo"), "<movie><year>2025</year></movie>");
    }
    shell.write("Biology/notes.pdf", "text");
    shell.write("Biology/Letter.mp4", "This is a letter.\n".repeat(200));
    let output = shell.run(&["import", &shell.path("Biology"), "--language", "fr"], 1);
    for part in [
        "1 of 6 uploaded: lesson 1",
        "Biology/notes.pdf",
        "Biology/Other.srt",
        "en.forced.srt",
        "Biology/Letter.mp4",
        "Uploaded 5 videos",
    ] {
        assert!(output.contains(part), "{part}: {output}");
    }
    let (collection, titles) = shell.collection("Biology").await;
    assert_eq!(titles, ["lesson 1", "Lesson 1.5", "Lesson 2", "Plants", "PXL_20250712_141213123"]);
    assert_eq!(collection["visibility"], "private");
    for video in shell.videos().await {
        assert_fields(&video, &json!({"visibility": "private", "collection": collection["id"]}));
    }
    assert_eq!(languages(&shell.video("Lesson 2").await), ["en", "fr"]);
    assert_eq!(languages(&shell.video("Lesson 1.5").await), ["de-DE"]);
    assert_fields(
        &shell.video("Plants").await,
        &json!({"description": "Green", "tags": ["a"], "recorded_at": "2001-02-03T12:00:00Z"}),
    );
    assert_eq!(shell.video(&titles[4]).await["recorded_at"], "2025-07-12T14:12:13Z");
    assert_eq!(shell.video("lesson 1").await["recorded_at"], "2025-01-01T12:00:00Z");

    shell.write("Talk.en.srt", SRT);
    shell.write("Talk.en.sdh.srt", SRT);
    shell.run(&["import", &shell.write("Talk.mp4", shell.clip(1)), "--visibility", "unlisted"], 0);
    let talk = shell.video("Talk").await;
    assert_fields(&talk, &json!({"visibility": "unlisted", "collection": null}));
    assert_eq!(languages(&talk), ["en", "en-x-sdh"]);
}

#[tokio::test]
async fn meeting_is_one_video_with_its_transcript() {
    let shell = Shell::start().await;
    let (zoom, complete) = ("Calls/GMT20260131-090012_Recording", shell.clip(1));
    shell.write(&format!("{zoom}_1920x1080.mp4"), &complete);
    shell.write(&format!("{zoom}_gallery_1920x1080.mp4"), shell.clip(3));
    shell.write(&format!("{zoom}.m4a"), shell.clip(3));
    shell.write("Calls/Class 7-20260201_100000-Besprechungsaufzeichnung.mp4", shell.clip(1));
    for name in [&format!("{zoom}.transcript.vtt"), "Calls/Class 7.vtt"] {
        shell.write(name, VTT);
    }
    assert_remark(&shell.json(&["import", &shell.path("Calls")], 0), "gallery", "another view");
    assert_eq!(shell.videos().await.len(), 2);
    let (teams, zoom) = (shell.video("Class 7").await, shell.video("Zoom 2026-01-31 09:00 UTC").await);
    assert_fields(&zoom, &json!({"recorded_at": "2026-01-31T09:00:12Z", "original_bytes": complete.len()}));
    assert_eq!(teams["recorded_at"], "2026-02-01T10:00:00Z");
    assert_eq!([languages(&teams), languages(&zoom)], [["und"]; 2]);
}

#[tokio::test]
async fn files_of_yt_dlp_keep_their_details_and_their_playlist() {
    let shell = Shell::start().await;
    let chapters = json!([{"start_time": 0.0, "title": "Start"}, {"start_time": 2.0, "title": "End"}]);
    for (name, info) in [
        (
            "A [video-id-01]",
            json!({"title": "A: one", "availability": "subscriber_only", "playlist_id": "PL1", "playlist_index": 2, "upload_date": "20240301"}),
        ),
        (
            "B [video-id-02]",
            json!({"title": "B", "availability": "public", "playlist_id": "PL1", "playlist_index": 1, "timestamp": 1_700_000_000,
            "description": "Text", "tags": ["x", "y".repeat(101)], "chapters": chapters}),
        ),
    ] {
        shell.write(&format!("yt/{name}.mp4"), shell.clip(3));
        shell.write(&format!("yt/{name}.info.json"), info.to_string());
    }
    shell.write(
        "yt/List [PL1].info.json",
        json!({"_type": "playlist", "id": "PL1", "title": "List", "availability": "public"}).to_string(),
    );
    for language in ["en", "en-orig"] {
        shell.write(&format!("yt/B [video-id-02].{language}.vtt"), VTT);
    }
    shell.write("yt/C [video-id-03].mp4", shell.clip(1));
    shell.write("yt/C [video-id-03].info.json", "{\"title\": ");
    let report = shell.json(&["import", &shell.path("yt"), "--visibility", "public"], 1);
    assert_remark(&report, "video-id-03", "not JSON");
    assert_remark(&report, "video-id-02", "shortened");
    assert_eq!(shell.collection("List").await.1, ["B", "A: one"]);
    assert_fields(
        &shell.video("A: one").await,
        &json!({"visibility": "private", "collection": null, "recorded_at": "2024-03-01T12:00:00Z"}),
    );
    let public = shell.video("B").await;
    assert_fields(&public, &json!({"visibility": "public", "tags": ["x"], "recorded_at": "2023-11-14T22:13:20Z"}));
    assert_eq!(texts(public["chapters"].as_array().unwrap(), "title"), ["Start", "End"]);
    assert_eq!((languages(&public), shell.videos().await.len()), (vec!["en".to_owned()], 2));
}

#[tokio::test]
async fn export_of_peertube_keeps_its_privacy_and_its_secrets() {
    let shell = Shell::start().await;
    let video = |privacy: u32| {
        let captions = if privacy == 1 { json!({"fr": "../files/videos/captions/1-fr.vtt"}) } else { json!({}) };
        json!({"uuid": format!("u{privacy}"), "name": format!("Film {privacy}"), "privacy": privacy, "tags": ["t"], "description": null,
            "publishedAt": "2024-01-01T00:00:00.000Z", "originallyPublishedAt": "2010-01-01T00:00:00.000Z", "passwords": ["sesame"],
            "archiveFiles": {"videoFile": format!("../files/videos/video-files/{privacy}.mp4"), "captions": captions}})
    };
    let mut videos: Vec<_> = (1..=5).map(video).collect();
    videos.push(json!({"name": "Live", "live": {"streamKey": "sesame"}, "archiveFiles": {"videoFile": null}}));
    let elements =
        ["u5", "u1", "foreign"].map(|uuid| json!({"videoUrl": format!("https://tube.example/videos/watch/{uuid}")}));
    let playlists =
        json!({"videoPlaylists": [{"uuid": "p", "displayName": "Best", "privacy": 1, "elements": elements}]});
    let mut entries: Vec<_> =
        (1..=5).map(|n| entry(format!("files/videos/video-files/{n}.mp4"), shell.clip(1))).collect();
    entries.push(entry("files/videos/captions/1-fr.vtt", VTT));
    entries.push(entry("peertube/videos.json", json!({"videos": videos}).to_string()));
    entries.push(entry("peertube/video-playlists.json", playlists.to_string()));
    let report = shell.json(&["import", &shell.zip("export.zip", &entries)], 0);
    assert_remark(&report, "Live", "does not contain its file");
    let videos = shell.videos().await;
    assert_eq!(texts(&videos, "visibility"), ["public", "unlisted", "private", "internal", "private"]);
    assert_fields(&videos[4], &json!({"collection": null, "tags": ["t"], "recorded_at": "2010-01-01T00:00:00Z"}));
    assert_eq!(languages(&shell.video("Film 1").await), ["fr"]);
    assert_eq!(shell.collection("Best").await.1, ["Film 5", "Film 1"]);
    assert!(!format!("{report}{videos:?}").contains("sesame"));
}
