//! Damaged backups, and installations that have lost content.

use std::{fs, path::Path};

use triton_records::VideoRecord;
use triton_testkit::{Fault, WebService};

use crate::{
    MIB, NO_ENCODING,
    support::backups::{Backups, assert_originals, finish, proxy, walk},
};

fn flip_a_bit(file: &Path) {
    let mut content = fs::read(file).unwrap();
    let place = content.len() * 9 / 10;
    content[place] ^= 1;
    fs::write(file, content).unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_flipped_bit_in_any_file_is_found_and_never_restored() {
    let (backups, old) = (Backups::in_directory(), WebService::start(NO_ENCODING).await);
    let videos = [backups.upload(&old, "good.mp4", 1).await, backups.upload(&old, "Holiday.mp4", 10 * MIB).await];
    let (proxy, origin) = proxy(&old).await;
    proxy.fault(Fault::FlipAt(u64::from(5 * MIB)));
    finish(backups.start(&origin, "create"), 0);
    let files: Vec<_> = walk(&backups.path(""))
        .into_iter()
        .filter(|file| file.is_file() && file.metadata().unwrap().len() > 0)
        .collect();
    assert_eq!(files.len(), 7, "{files:?}");
    for file in &files {
        flip_a_bit(file);
        backups.fails(&old, "verify", "damaged");
        flip_a_bit(file);
    }
    backups.run(&old, "verify", 0);

    flip_a_bit(&backups.path(&format!("videos/{}/original.mp4", videos[1].0)));
    let report = backups.run(&old, "verify", 1);
    assert!(report.contains("Holiday") && !report.contains(&videos[0].0.to_string()), "{report}");
    let (partial, whole) = tokio::join!(WebService::start(NO_ENCODING), WebService::start(NO_ENCODING));
    for new in [&partial, &whole] {
        backups.fails(new, "restore", "Holiday");
        assert_originals(new, &[]).await;
    }
    backups.run(&partial, "restore --skip-damaged", 0);
    assert_originals(&partial, &videos[..1]).await;

    assert_eq!(backups.json(&old, "create --recheck")["copied_files"], 1);
    backups.run(&whole, "restore 1", 0);
    assert_originals(&whole, &videos).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn lost_original_is_named_and_its_backup_displaces_no_complete_one() {
    let (backups, web) = (Backups::in_directory(), WebService::start(NO_ENCODING).await);
    backups.upload(&web, "first.mp4", 1).await;
    backups.run(&web, "create", 0);
    let (lost, _) = backups.upload(&web, "Lost.mp4", 1).await;
    backups.upload(&web, "third.mp4", 1).await;
    let epoch = web.client().cluster().await.unwrap().epoch;
    web.node().delete(&VideoRecord::original_part(lost, 0), epoch).await.unwrap();
    let output = backups.run(&web, "create", 1);
    assert!(output.contains("Lost") && output.contains("Copied 1 new file"), "{output}");
    assert!(backups.run(&web, "list", 0).contains("lacks 1 file"));
    assert_eq!(backups.json(&web, "prune --keep 1")["kept"], serde_json::json!([2, 1]));
}
