//! The benchmark cases, one file per topic. `CASES` lists them.

mod audience;
mod backup_speed;
mod durable_put;
mod early_play;
mod engines;
mod first_launches;
mod job_choice;
mod large_library;
mod lecture;
mod live;
mod node_get;
mod player;
mod population;
mod question_speed;
mod rebalance_speed;
mod search_speed;
mod speech;
mod transcode;
mod university;
mod upkeep;
mod viewer_reports;
mod web_serving;

pub(crate) use self::{audience::AudienceOptions, live::LiveOptions, speech::SpeechOptions};
use crate::{case_outcome::Outcome, harness::Bench};

/// A case that compares several sides.
pub(crate) struct Case {
    pub(crate) name: &'static str,
    pub(crate) what: &'static str,
    pub(crate) run: fn(&Bench) -> anyhow::Result<Outcome>,
}

/// This case has the goals of `questions-1m`, but not its size. It runs only on request, and its figures are only printed.
pub(crate) const UNREPORTED: &str = "questions-10m";

/// All cases in the order in which they run.
pub(crate) const CASES: &[Case] = &[
    Case { name: "get-1m", what: "GET of 1 MiB from a node, 16 connections", run: node_get::one_mib },
    Case { name: "get-200k", what: "GET of 200 KiB from a node, 64 connections", run: node_get::two_hundred_kib },
    Case { name: "web-hot-1m", what: "hot segments of 1 MiB, 16 connections", run: web_serving::hot_one_mib },
    Case {
        name: "web-hot-200k",
        what: "hot segments of 200 KiB, 64 connections",
        run: web_serving::hot_two_hundred_kib,
    },
    Case {
        name: "web-hot-private",
        what: "hot segments of a private and of a public video",
        run: web_serving::hot_private,
    },
    Case { name: "web-hot-tls", what: "hot segments of 1 MiB over TLS", run: web_serving::hot_encrypted },
    Case { name: "web-hot-s3", what: "hot segments from S3 and from a node", run: web_serving::hot_in_s3 },
    Case { name: "relay-1m", what: "relayed segments of 1 MiB, 16 connections", run: web_serving::relay_one_mib },
    Case {
        name: "relay-200k",
        what: "relayed segments of 200 KiB, 64 connections",
        run: web_serving::relay_two_hundred_kib,
    },
    Case { name: "rebalance", what: "a second node is added while 8 viewers read", run: rebalance_speed::second_node },
    Case { name: "upkeep", what: "files and disk reads with 50,000 and 500,000 blobs", run: upkeep::two_sizes },
    Case { name: "population", what: "reads and restart with a million blobs", run: population::million },
    Case { name: "put-1m", what: "durable PUT of 1 MiB to a node", run: durable_put::one_mib },
    Case { name: "put-200k", what: "durable PUT of 200 KiB to a node, 16 writers", run: durable_put::two_hundred_kib },
    Case {
        name: "put-r3",
        what: "durable PUT of 1 MiB through the ring to three nodes",
        run: durable_put::three_replicas,
    },
    Case { name: "engines", what: "three nodes beside Garage and SeaweedFS", run: engines::side_by_side },
    Case {
        name: "first-play",
        what: "a minute of 1080p until it plays and until it is ready",
        run: transcode::one_minute,
    },
    Case {
        name: "early-play",
        what: "five minutes of 1080p in Chromium while they are encoded",
        run: early_play::five_minutes,
    },
    Case {
        name: "lecture",
        what: "a lecture and camera footage, beside --ladder full",
        run: lecture::beside_full_ladder,
    },
    Case {
        name: "archive",
        what: "100 unwatched videos, beside PeerTube's rules",
        run: lecture::archive::hundred_videos,
    },
    Case { name: "copied", what: "segments from an original, and stored ones", run: lecture::archive::copied_segments },
    Case { name: "job-choice", what: "the next of 1,000 and of 100,000 waiting jobs", run: job_choice::hundredfold },
    Case {
        name: "player",
        what: "playback on slow lines, beside hls.js and dash.js",
        run: player::beside_other_players,
    },
    Case { name: "player-start", what: "first visits and jumps, beside hls.js and dash.js", run: player::start },
    Case { name: "live-latency", what: "a broadcast in Chromium, beside MediaMTX and nginx-rtmp", run: live::latency },
    Case { name: "live-viewers", what: "commits of a broadcast without and with 500 viewers", run: live::viewers },
    Case { name: "live-length", what: "costs early and late in a long broadcast", run: live::length },
    Case { name: "audience-lesson", what: "5,000 pupils watch a lesson", run: audience::lesson },
    Case { name: "audience-broadcast", what: "2,000 pupils watch a broadcast", run: audience::broadcast },
    Case { name: "audience-commits", what: "commits for 1,000 pupils of a lesson", run: audience::commits },
    Case { name: "audience-cost", what: "processor time of a live viewer, beside 0.4.0", run: audience::cost },
    Case { name: "audience-slow-storage", what: "live manifests with slow storage", run: audience::slow_storage },
    Case { name: "audience-cache", what: "1,000 pupils watch through nginx", run: audience::cache },
    Case {
        name: "audience-overload",
        what: "three times as many viewers as a service carries",
        run: audience::overload,
    },
    Case { name: "audience-sign-in", what: "500 pupils sign in at once", run: audience::sign_in },
    Case {
        name: "audience-taking-part",
        what: "10,000 requests for accounts, and 5,000 likes",
        run: audience::taking_part,
    },
    Case { name: "slides", what: "reading the slides of a lecture", run: lecture::slide_text::thirty_slides },
    Case { name: "speech", what: "automatic captions, beside faster-whisper and uploads", run: speech::captions },
    Case { name: "parakeet-jobs", what: "automatic captions with Parakeet", run: speech::parakeet },
    Case { name: "parakeet-live", what: "live captions in Chromium, with Parakeet and with base", run: live::captions },
    Case {
        name: "search",
        what: "searches in 10,000 videos with 1,000,000 spoken lines",
        run: search_speed::million_lines,
    },
    Case { name: "questions-1m", what: "ranked search in 1,000,000 spoken lines", run: question_speed::million_lines },
    Case { name: "questions-10m", what: "ranked search in 10,000,000 lines", run: question_speed::ten_million_lines },
    Case {
        name: "library",
        what: "lists and searches in 100,000 videos and 2,000 collections",
        run: large_library::lists,
    },
    Case { name: "loans", what: "100,000 videos with and without a third lent", run: large_library::loans::a_third },
    Case { name: "attendance", what: "the attendance of 500 and 5,000 people", run: large_library::attendance::growth },
    Case { name: "launches", what: "500 first launches of one course", run: first_launches::five_hundred },
    Case { name: "comment-pages", what: "a page of 100 and of 10,000 comments", run: large_library::comments::pages },
    Case { name: "comment-space", what: "a million comments in SQLite and etcd", run: large_library::comments::space },
    Case {
        name: "people",
        what: "sign-in and lists with 10,000 and 100,000 people",
        run: large_library::people::growth,
    },
    Case { name: "people-space", what: "100,000 people of a platform in etcd", run: large_library::people::space },
    Case {
        name: "public-site",
        what: "pages with 10,000 and 100,000 public videos",
        run: large_library::public_site::growth,
    },
    Case { name: "table", what: "dry runs of 10,000 and 100,000 rows", run: large_library::table_dry_run::growth },
    Case { name: "etcd-growth", what: "a hundredth and a tenth of a university in etcd", run: university::growth },
    Case { name: "etcd-university", what: "100,000 videos and 20,000 people in etcd", run: university::full_size },
    Case { name: "statistics", what: "commits for the reports of 2,000 viewers", run: viewer_reports::two_thousand },
    Case { name: "zip", what: "memory of the download of a collection of 10 GB", run: large_library::zip },
    Case { name: "backup", what: "a backup of 2 GB, and a plain copy", run: backup_speed::two_gigabytes },
    Case { name: "backup-encrypted", what: "a backup of 2 GB with and without a key", run: backup_speed::encrypted },
    Case { name: "put-memory", what: "memory of a node under 16 PUTs of 64 MiB", run: durable_put::memory },
];
