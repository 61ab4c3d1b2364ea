//! A data directory that also has the owner's files and links.

use std::{
    fs::{self, Permissions},
    os::unix::fs::{PermissionsExt as _, symlink},
    path::Path,
};

use crate::{NO_ENCODING, support::test_app::TestApp};

fn write(file: &Path) {
    fs::create_dir_all(file.parent().unwrap()).unwrap();
    fs::write(file, "three years").unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn start_deletes_its_own_leftovers_and_leaves_the_owners_files_as_they_are() {
    let mut web = TestApp::start(NO_ENCODING).await;
    let names = ["work/thesis.odt", "workshop/plan.txt", "exports/sales.csv", "models/llama.ggml", "nodejs/a.js"];
    let files = names.map(|name| web.data_dir().join(name));
    for file in &files {
        write(file);
        fs::set_permissions(file.parent().unwrap(), Permissions::from_mode(0o755)).unwrap();
    }
    write(&web.work_dir().join("encode-1/segment"));
    symlink(files[1].parent().unwrap(), web.work_dir().join("link")).unwrap();

    web.restart().await;
    assert!(web.temporary_files().is_empty());
    for file in &files {
        assert_eq!(fs::read_to_string(file).unwrap(), "three years");
        let mode = file.parent().unwrap().metadata().unwrap().permissions().mode();
        assert_eq!(mode & 0o777, 0o755, "{}", file.display());
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn folder_without_the_marker_is_not_emptied() {
    let mut web = TestApp::start(NO_ENCODING).await;
    fs::remove_file(web.work_dir().join("CACHEDIR.TAG")).unwrap();
    write(&web.work_dir().join("notes.txt"));
    web.restart().await;
    assert!(web.work_dir().join("notes.txt").exists());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn service_leaves_the_temporary_files_of_another_one_in_a_shared_place() {
    let first = TestApp::start(NO_ENCODING).await;
    let mut second = TestApp::start(NO_ENCODING).await;
    let link = second.data_dir().join("work");
    fs::remove_dir_all(&link).unwrap();
    symlink(first.data_dir().join("work"), &link).unwrap();
    write(&first.work_dir().join("encode-1/segment"));
    second.restart().await;
    assert!(link.is_symlink());
    assert_eq!(first.temporary_files().len(), 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn empty_mount_point_takes_no_upload() {
    let dir = tempfile::tempdir().unwrap();
    let mut web = TestApp::start(NO_ENCODING).await;
    web.stop().await;
    fs::rename(web.data_dir().join("node"), web.data_dir().join("disk")).unwrap();
    web.restart().await;
    let clip = fs::read(triton_testkit::clips::clip(dir.path(), "a.mp4", 1, "64x64")).unwrap();
    let refusal = web.client().upload(None, None, reqwest::multipart::Part::bytes(clip).file_name("a.mp4")).await;
    assert_eq!(refusal.unwrap_err().problem_type(), Some(triton_api::ProblemType::Unavailable));
    assert_eq!(web.node().info().await.unwrap().blobs, 0);
}
