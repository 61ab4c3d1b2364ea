use triton_api::{
    Page, ProblemType, VideoId,
    rest::{
        activity::{Activity, ActivityKind},
        job::{Job, JobState},
        video::{Rendition, Video, VideoState, Visibility},
    },
};

use crate::{run, scripted_server::Server};

const VIDEOS: &str = "GET /api/v1/videos";

pub(crate) fn video(title: &str, state: VideoState) -> Video {
    Video {
        channel: None,
        public_comments: false,
        published_at: None,
        views: None,
        missing_qualities: None,
        etag: None,
        cuts: None,
        files: None,
        takes_attendance: false,
        allow_comments: false,
        id: "AZqxJ2QkcYuS5T3mVb0aXw".parse().unwrap(),
        title: title.to_owned(),
        description: String::new(),
        state,
        playable: state == VideoState::Ready,
        live: None,
        progress: if state == VideoState::Ready { 1.0 } else { 0.25 },
        ready_in_minutes: None,
        reason: None,
        cause: None,
        duration_ms: Some(125_000),
        width: Some(1280),
        height: Some(720),
        renditions: vec![Rendition {
            name: "720p".to_owned(),
            width: 1280,
            height: 720,
            bitrate_bps: 2_500_000,
            codecs: "avc1.64001f".to_owned(),
        }],
        playback: None,
        download: None,
        download_choices: Vec::new(),
        offer_original: false,
        allow_download: true,
        slide_count: None,
        slides_hidden: false,
        old_id: None,
        notices: Vec::new(),
        deleted_at: None,
        is_taken_down: false,
        owner: None,
        shared_with: None,
        audience: None,
        can_manage: true,
        can_own: true,
        is_own: Some(true),
        collection: None,
        home: None,
        tags: Vec::new(),
        recorded_at: None,
        available_from: None,
        available_until: None,
        loan: None,
        loans: Vec::new(),
        hidden_from_audience: false,
        attendance: None,
        hand_in: None,
        is_handed_in: false,
        speech_is_off: false,
        saved: None,
        duplicate_of: None,
        transcription: None,
        visibility: Visibility::Public,
        created_at: "2026-11-23T02:30:00Z".parse().unwrap(),
        descriptions: Vec::new(),
        captions: Vec::new(),
        chapters: Vec::new(),
        original_bytes: 5 << 20,
        position_ms: None,
    }
}

fn page<T>(items: Vec<T>, next: Option<&str>) -> Page<T> {
    Page { items, next_cursor: next.map(str::to_owned) }
}

#[tokio::test]
async fn list_without_the_cluster_secret_shows_public_videos_and_a_hint() {
    let server = Server::start().await;
    server.on_problem(VIDEOS, ProblemType::Unauthorized, "The request is not signed.");
    server.on(VIDEOS, 200, &page(vec![video("Cats", VideoState::Ready)], None));
    let listed = run(&server.url, &["video", "list"]).await;
    assert!(listed.code == 0 && listed.stdout.contains("Cats"), "{}", listed.stderr);
    assert!(listed.stderr.contains("TRITON_CLUSTER_SECRET_FILE"), "{}", listed.stderr);
    let asked: Vec<bool> = server.seen().iter().map(|seen| seen.line.contains("all=true")).collect();
    assert_eq!(asked, [true, false]);
}

#[tokio::test]
async fn list_is_a_table_for_people() {
    let server = Server::start().await;
    server.on(VIDEOS, 200, &page(vec![video("Cats", VideoState::Ready), video("Dogs", VideoState::Processing)], None));
    let listed = run(&server.url, &["video", "list", "-q", "a b&c", "--sort", "title", "--limit", "7"]).await;
    assert_eq!(listed.code, 0, "{}", listed.stderr);
    let expected = "\
ID                      TITLE  STATE           LENGTH     SIZE  QUALITY  CREATED
AZqxJ2QkcYuS5T3mVb0aXw  Cats   ready             2:05  5.0 MiB  720p     2026-11-23 02:30
AZqxJ2QkcYuS5T3mVb0aXw  Dogs   processing 25%    2:05  5.0 MiB  720p     2026-11-23 02:30
";
    assert_eq!(listed.stdout, expected);
    let asked = server.seen()[0].line.clone();
    for part in ["q=a+b%26c", "sort=title", "limit=7"] {
        assert!(asked.contains(part), "{asked}");
    }
}

#[tokio::test]
async fn json_output_is_the_page_of_the_api() {
    let server = Server::start().await;
    let first = page(vec![video("a", VideoState::Ready)], Some("next"));
    server.on(VIDEOS, 200, &first).on(VIDEOS, 200, &first).on(
        VIDEOS,
        200,
        &page(vec![video("b", VideoState::Ready)], None),
    );
    let listed = run(&server.url, &["--json", "video", "list"]).await;
    assert_eq!(listed.json(), serde_json::to_value(&first).unwrap());
    assert_eq!(listed.stderr, "");

    let all = run(&server.url, &["video", "list", "--all", "--json"]).await.json();
    assert_eq!(all["next_cursor"], serde_json::Value::Null);
    let titles: Vec<_> = all["items"].as_array().unwrap().iter().map(|item| item["title"].clone()).collect();
    assert_eq!(titles, ["a", "b"]);
    assert!(server.seen()[2].line.contains("cursor=next"));
}

#[tokio::test]
async fn job_list_shows_why_a_job_waits() {
    let server = Server::start().await;
    let job = Job {
        id: "1".to_owned(),
        video_id: VideoId::generate(),
        video_title: Some("Harbour tour".to_owned()),
        kind: "chunk".to_owned(),
        subject: "chunk 3 of 12".to_owned(),
        state: JobState::Waiting,
        attempt: 7,
        attempts_max: 4,
        progress: 0.0,
        worker: None,
        waits_for: Some("a free worker".to_owned()),
        last_error: None,
        created_at: "2026-11-23T02:30:00Z".parse().unwrap(),
    };
    server.on("GET /api/v1/admin/jobs", 200, &page(vec![job], None));
    let listed = run(&server.url, &["job", "list"]).await;
    // After outages, there are more attempts than may fail.
    assert!(listed.stdout.contains("chunk 3 of 12  waiting        7 "), "{}", listed.stdout);
    assert!(listed.stdout.contains("a free worker") && listed.stdout.contains("Harbour tour"), "{}", listed.stdout);
}

#[tokio::test]
async fn activity_shows_who_changed_what() {
    let server = Server::start().await;
    let activity = Activity {
        collection_id: None,
        stream_id: None,
        event: None,
        id: "1".to_owned(),
        at: "2026-11-23T02:30:00Z".parse().unwrap(),
        kind: ActivityKind::AudienceChanged,
        who: "Anna Berg".to_owned(),
        who_id: None,
        person_id: None,
        video_id: Some(VideoId::generate()),
        subject: Some("Cats".to_owned()),
        detail: Some("public".to_owned()),
    };
    server.on("GET /api/v1/activity", 200, &page(vec![activity], None));
    let listed = run(&server.url, &["activity"]).await;
    assert!(
        listed.stdout.contains("2026-11-23 02:30  Anna Berg  audience-changed  Cats     public"),
        "{}",
        listed.stdout
    );
}
