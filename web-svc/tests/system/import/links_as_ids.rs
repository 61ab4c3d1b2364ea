//! Commands take links in place of ids.

use super::shell::{Shell, id};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn video_is_found_by_its_page_and_by_its_guest_link() {
    let shell = Shell::start().await;
    let video = shell.web.video().create().await;
    let page = format!("{}/v/{video}?t=3", shell.web.origin);
    let link = shell.json(&["video", "share", &page], 0);
    assert_eq!(id(&shell.json(&["video", "show", link["url"].as_str().unwrap()], 0)), video);
    assert!(shell.run(&["collection", "show", &page], 2).contains("the command needs a collection"));
    shell.run(&["video", "files", &page, "--delete", &page], 2);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn guest_link_names_itself_and_its_collection_or_stream() {
    let shell = Shell::start().await;
    for kind in ["collection", "stream"] {
        let [_, shared, _] = ["A", "B", "C"].map(|title| shell.json(&[kind, "create", title], 0));
        let [kept, ended] = [(); 2].map(|()| shell.json(&[kind, "share", id(&shared)], 0));
        let [kept, ended] = [&kept, &ended].map(|link| link["url"].as_str().unwrap());
        shell.run(&[kind, "end-link", ended, ended], 0);
        shell.run(&[kind, "show", ended], 3);
        assert!(shell.run(&[kind, "show", kept], 0).contains(id(&shared)));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn video_is_found_by_its_old_address() {
    let shell = Shell::start().await;
    shell.write("1.mp4", shell.clip(1));
    let report = shell.json(&["import", &shell.write("videos.csv", "file,old_id\n1.mp4,w/a b")], 0);
    let shown = shell.json(&["video", "show", "https://videos.example.org/old/w%2Fa%20b?t=3"], 0);
    assert_eq!(id(&shown), id(&report["videos"][0]));
    shell.run(&["video", "show", "https://videos.example.org/old/unknown"], 3);
}
