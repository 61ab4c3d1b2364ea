//! The advice for the administrator of a new site.

use jiff::{SignedDuration, Timestamp};
use serde_json::json;
use triton_records::RecordKey;

use super::sessions::tritonctl;
use crate::{
    NO_ENCODING,
    support::{
        callers::{PASSWORD, People},
        test_app::TestApp,
    },
};

const STEPS: &str = "/api/v1/site/next-steps";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn tritonctl_lists_the_steps_of_a_new_site() {
    let home = tempfile::tempdir().unwrap();
    let web = TestApp::start(NO_ENCODING).await;
    let password = home.path().join("password");
    std::fs::write(&password, PASSWORD).unwrap();
    let run = |line: &str| tritonctl(home.path(), &web, line).1;
    run(&format!("user add anna --role admin --password-file {}", password.display()));
    run(&format!("login anna --password-file {}", password.display()));
    let steps = run("site steps");
    assert_eq!(steps.matches("to do").count(), 5, "{steps}");
    assert!(steps.contains(&format!("{}/help/run/backup", web.origin)), "{steps}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_a_recent_backup_on_another_disk_completes_its_step() {
    let web = TestApp::start(NO_ENCODING).await;
    let People { admin, .. } = People::set_up(&web).await;
    for (days, on_video_disk, state) in
        [(7, false, "done"), (9, false, "needs-attention"), (0, true, "needs-attention")]
    {
        let taken_at = Timestamp::now() - SignedDuration::from_hours(24 * days);
        let backup =
            json!({"taken_at": taken_at, "destination": "/b", "videos": 0, "bytes": 0, "on_video_disk": on_video_disk});
        web.put_record(RecordKey::last_backup(), backup).await;
        assert_eq!(admin.json(STEPS).await["backups"], state, "{days}");
    }
}
