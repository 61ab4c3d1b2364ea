//! Commits invented videos and people through the journal, in the form that the leader leaves after packing them.

use std::time::Instant;

use anyhow::Context as _;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use jiff::Timestamp;
use rand::{SeedableRng as _, rngs::StdRng};
use serde_json::json;
use triton_api::{UserId, VideoId};
use triton_metadata::{
    journal::{Change, Etcd, Expect, Journal as _},
    store::{Durability, Store},
};
use triton_records::RecordKey;

use super::invented::{self, Recording};

/// The number of commits at the same time.
const WRITERS: usize = 32;
/// The number of different recordings. Each video is a copy of one.
const RECORDINGS: u32 = 40;
/// The number of commits between two lines of progress.
const COMMITS_PER_LINE: u32 = 20_000;

/// Fills the etcd at `address`, and returns the last video.
pub(super) async fn fill(address: &str, videos: u32, people: u32) -> anyhow::Result<VideoId> {
    let (dir, began, mut random) = (tempfile::tempdir()?, Instant::now(), StdRng::seed_from_u64(1));
    let recordings = (0..RECORDINGS).map(|number| Recording::new(number, RECORDINGS, &mut random));
    let recordings = recordings.collect::<anyhow::Result<Vec<_>>>()?;
    let video_ids: Vec<VideoId> = (0..videos).map(|_| VideoId::generate()).collect();
    let user_ids: Vec<UserId> = (0..people).map(|_| UserId::generate()).collect();

    let store = Store::open(&dir.path().join("replica.db"), Durability::EtcdCopy).await?;
    let process = uuid::Uuid::now_v7();
    let own = serde_json::from_value(json!({"id": process, "slots": 0, "running": 0, "started_at": Timestamp::now()}))?;
    let etcd = Etcd::join(&address.parse()?, store.clone(), process, own, false).await?;
    let journal = etcd.journal();
    journal.commit(Change::new().put(RecordKey::packing(), Expect::Absent, &json!({"v": 1}))?).await?;

    let of_videos = (0..).zip(&video_ids).zip(recordings.iter().cycle().zip(user_ids.iter().cycle()));
    let of_videos = of_videos.map(|((number, id), (recording, owner))| recording.video(*id, *owner, number));
    let of_people = (0..).zip(&user_ids).map(|(number, id)| invented::person(*id, number, &video_ids, &mut random));
    let commit = async |(change, number): (anyhow::Result<Change>, u32)| {
        journal.commit(change?).await?;
        if number.is_multiple_of(COMMITS_PER_LINE) {
            println!("{number} of {} videos and people after {:.0?}", videos + people, began.elapsed());
        }
        anyhow::Ok(())
    };
    stream::iter(of_videos.chain(of_people).zip(1..)).map(commit).buffer_unordered(WRITERS).try_collect::<()>().await?;
    etcd.leave().await;
    store.close().await;
    println!("{videos} videos and {people} people after {:.0?}", began.elapsed());
    video_ids.last().copied().context("no videos")
}
