//! The figures of the report by topic, each with its method and its target.

mod archive;
mod engines;
pub(crate) mod upkeep;

/// The direction and the value of a limit.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum Bound {
    AtLeast(f64),
    AtMost(f64),
    /// The figure only serves for comparison.
    Unbounded,
}

/// The target for a figure.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Goal {
    pub(crate) id: &'static str,
    pub(crate) what: &'static str,
    pub(crate) bound: Bound,
    /// The unit of the figure. `x` stands for a ratio.
    pub(crate) unit: &'static str,
}

/// A section of the report. Its texts contain no measured values, because the next run would contradict them.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Topic {
    pub(crate) title: &'static str,
    pub(crate) method: &'static str,
    /// The heading of the column with the bounds.
    pub(crate) bound_heading: &'static str,
    pub(crate) goals: &'static [Goal],
    /// Paragraphs that say what limits the figures, and when this matters.
    pub(crate) remarks: &'static [&'static str],
}

const fn figure(id: &'static str, what: &'static str, bound: Bound, unit: &'static str) -> Goal {
    Goal { id, what, bound, unit }
}

const fn ratio(id: &'static str, what: &'static str, bound: Bound) -> Goal {
    figure(id, what, bound, "x")
}

use Bound::{AtLeast, AtMost, Unbounded};

/// All topics in the order of the report.
pub(crate) const TOPICS: &[Topic] = &[
    EARLY,
    TRANSCODING,
    PLAYER,
    LIVE,
    LIVE_COSTS,
    AUDIENCE,
    LECTURES,
    archive::UNWATCHED,
    archive::COPIED,
    QUEUE,
    SLIDES,
    SPEECH,
    PARAKEET,
    SEARCH,
    QUESTIONS,
    LIBRARY,
    LOANS,
    ATTENDANCE,
    LAUNCHES,
    COMMENTS,
    PEOPLE,
    PUBLIC_SITE,
    TABLES,
    ZIP,
    UNIVERSITY,
    GROWTH,
    STATISTICS,
    SERVING,
    HTTPS,
    RELAY,
    READ_COST,
    WRITES,
    REBALANCING,
    engines::ENGINES,
    upkeep::SMALL,
    upkeep::LARGE,
    BACKUP,
];

const EARLY: Topic = Topic {
    title: "Watching while a video is encoded",
    method: "The sources are five generated minutes of 1080p30 with noise: H.264 at 16 and at 4 Mb/s, and HEVC at 8 Mb/s. \
             Each is uploaded twice. Chromium runs on the same machine, once on loopback and once on a line of 5 Mb/s. It \
             opens the watch page with an empty cache as soon as the video is playable, watches for a minute, and then \
             jumps to four places.",
    bound_heading: "Goal",
    goals: &[
        figure("early-playable", "time from the end of the upload until the video is playable", Unbounded, "s"),
        figure("early-picture", "the same until the picture moves in the browser", Unbounded, "s"),
        figure("early-waiting", "waiting in the minute after that, worst of the six", AtMost(1.0), "s"),
        figure("early-jump", "time from a jump until the picture moves, worst of all", AtMost(4.0), "s"),
    ],
    remarks: &["On the line of 5 Mb/s, a jump takes about a second longer than on loopback, because a whole segment \
                has to arrive. Sources with a high bit rate take longest, because they are decoded from the keyframe \
                before the target."],
};

const TRANSCODING: Topic = Topic {
    title: "Transcoding",
    method: "The source is a generated minute of 1080p at 30 frames per second. A *plain run* is one ffmpeg process \
             that encodes the same renditions with the plain preset `veryfast`. Times begin with the upload.",
    bound_heading: "Goal",
    goals: &[
        ratio("first-play", "time until a player has the first segment / a plain run", AtMost(0.08)),
        ratio("ready", "time until the video is ready / a plain run", AtMost(1.1)),
        ratio("ready-copied", "the same with passthrough as the top rendition", AtMost(0.65)),
    ],
    remarks: &[],
};

const PLAYER: Topic = Topic {
    title: "The player",
    method: "Our watch page, hls.js and dash.js play three minutes of generated 720p30 in Chromium, each with an empty \
             cache and through a relay that shapes its line. The other players have their default settings. The mobile \
             lines are eight generated 3G traces, which begin well and then drop. Each is watched for 90 s. The slow \
             line has 1.5 Mb/s, and the fast one 20 Mb/s. Both have a round trip of 40 ms. The slow device has the \
             fast line with 100 ms, and its page gets a quarter of the processor's speed.",
    bound_heading: "Goal",
    goals: &[
        ratio("player-waiting", "waiting on mobile lines / the other player that waits less", AtMost(0.8)),
        ratio("player-height", "mean height of the picture on them / the same player", AtLeast(1.0)),
        ratio("player-steady", "height after 10 s on the slow line / the higher of the others", AtLeast(1.0)),
        ratio(
            "player-visit",
            "time from the navigation to the picture on the fast line: watch page / hls.js",
            AtMost(1.1),
        ),
        ratio("player-embed", "the same for the embed", AtMost(1.1)),
        ratio("player-slow-visit", "the same for the watch page on a slow device", AtMost(1.0)),
        ratio("player-slow-embed", "the same for the embed on a slow device", AtMost(1.0)),
        ratio("player-start", "time from the request of the manifest to the picture / the faster other", AtMost(1.2)),
        ratio("player-jump", "the same for two jumps", AtMost(1.0)),
        figure("player-page", "time from the navigation to the picture, fast line", Unbounded, "s"),
        figure("player-requests", "requests of that visit before the first segment", Unbounded, "requests"),
    ],
    remarks: &[
        "The other players ask for the manifest after their code has loaded, and our page asks before. So the time \
         from that request includes the loading of our code, but not of theirs.",
    ],
};

const LIVE: Topic = Topic {
    title: "Live streams",
    method: "ffmpeg sends numbered frames in real time: 720p30 at 2.5 Mb/s, with a keyframe every 2 s. Chromium runs on \
             the same machine, and its picture is read five times a second for 30 s. It shows our watch page, or hls.js \
             with its defaults for the other servers. They do not encode or record, and MediaMTX serves Low-Latency HLS.",
    bound_heading: "Goal",
    goals: &[
        figure("live-p50", "time from the sender to the picture, median", AtMost(2.0), "s"),
        figure("live-p95", "its 95th percentile", AtMost(4.0), "s"),
        figure("live-low-p50", "the median with `low_latency`", AtMost(1.5), "s"),
        figure("live-low-p95", "its 95th percentile", AtMost(4.0), "s"),
        figure("live-busy-p50", "the median while an upload waits for the same cores", Unbounded, "s"),
        figure("live-busy-p95", "its 95th percentile", AtMost(4.0), "s"),
        figure("live-mediamtx-p50", "the median of MediaMTX", Unbounded, "s"),
        figure("live-mediamtx-p95", "its 95th percentile", Unbounded, "s"),
        figure("live-nginx-p50", "the median of nginx-rtmp", Unbounded, "s"),
        figure("live-nginx-p95", "its 95th percentile", Unbounded, "s"),
    ],
    remarks: &[],
};

const LIVE_COSTS: Topic = Topic {
    title: "The costs of a broadcast",
    method: "The broadcast has a tiny picture, and the service has small caches. Viewers load HLS delta updates and new \
             segments, and send no reports for the statistics. *Late* is after two hours of a broadcast, and *early* \
             after a tenth of that. Processor time includes ffmpeg.",
    bound_heading: "Goal",
    goals: &[
        figure("live-commits", "commits in 30 s of a broadcast without viewers", Unbounded, "commits"),
        figure("live-commits-added", "further commits with 500 viewers", AtMost(1.0), "commits"),
        ratio("live-segment", "processor time per segment with one viewer: late / early", AtMost(1.2)),
        ratio("live-playlist", "processor time per delta update of a playlist: late / early", AtMost(1.2)),
        ratio("live-memory", "resident memory of web-svc with its storage node: late / early", AtMost(1.2)),
        ratio("live-ffmpeg-memory", "resident memory of its ffmpeg: late / early", AtMost(1.2)),
    ],
    remarks: &[
        "A goal of 1.2 means no growth, and allows for noise. A broadcast commits a report every five seconds. The daily \
         sample of the used space adds one commit to one of the two measurements.",
    ],
};

const AUDIENCE: Topic = Topic {
    title: "A whole school",
    method: "One thread beside the service sends the requests of the watch page for all pupils, with HTTP/1.1 on loopback. \
             Each second, 50 pupils sign in and open a video of their course. Then all watch for a minute, and report their \
             attendance. The picture has 64x36 pixels. The discussion has 20 comments, and gets another one every 20 s. A \
             segment is late if the player would stop for it. Rates leave out the arrivals. Loopback has no limit per address, so \
             the two large audiences get 12,288 connections in all, as one address does with 2 GiB.",
    bound_heading: "Goal",
    goals: &[
        figure("lesson-viewers", "viewers of a lesson who get a picture", AtLeast(5000.0), "viewers"),
        figure("lesson-start", "their longest time from signing in to the picture", AtMost(10.0), "s"),
        figure("lesson-errors", "their failed requests", AtMost(0.0), "requests"),
        figure("lesson-late", "their late segments", AtMost(0.1), "%"),
        figure("lesson-memory", "peak memory of web-svc with its storage node", AtMost(1024.0), "MiB"),
        figure("lesson-cpu", "its processor time per viewer and minute", Unbounded, "ms"),
        figure("lesson-commits", "commits for 1,000 viewers of a lesson", AtMost(3.0), "per second"),
        figure("broadcast-viewers", "viewers of a broadcast who get a picture", AtLeast(2000.0), "viewers"),
        figure("broadcast-start", "their longest time from signing in to the picture", Unbounded, "s"),
        figure("broadcast-errors", "their failed requests", AtMost(0.0), "requests"),
        figure("broadcast-late", "their late segments", AtMost(0.1), "%"),
        figure("broadcast-memory", "peak memory of web-svc with its storage node", AtMost(1024.0), "MiB"),
        figure("broadcast-cpu", "its processor time per viewer and minute", Unbounded, "ms"),
        ratio("broadcast-cost", "processor time for 300 live viewers / version 0.4.0", AtMost(0.2)),
        ratio(
            "broadcast-slow-storage",
            "time of a live manifest with / without 300 ms in each storage call",
            AtMost(1.2),
        ),
        figure(
            "broadcast-slow-undisturbed",
            "viewers without any late segment on that storage, of 200",
            AtLeast(99.0),
            "%",
        ),
        figure("cache-lesson-hits", "hits of nginx for 1,000 viewers of a restricted lesson", AtLeast(98.0), "%"),
        figure("cache-lesson-late", "their late segments", AtMost(0.1), "%"),
        figure("cache-lesson-cpu", "processor time of web-svc per viewer and minute", Unbounded, "ms"),
        figure("cache-broadcast-hits", "hits of nginx for 1,000 viewers of a restricted broadcast", AtLeast(98.0), "%"),
        figure("cache-broadcast-late", "their late segments", AtMost(0.1), "%"),
        figure("cache-broadcast-cpu", "processor time of web-svc per viewer and minute", Unbounded, "ms"),
        figure("overload-viewers", "live viewers whom a service on a part of a core admits", Unbounded, "viewers"),
        ratio("overload-factor", "people who want to watch, and arrive at ten a second / these", AtLeast(3.0)),
        figure(
            "overload-first",
            "viewers without any late segment, of those before the first refusal",
            AtLeast(99.0),
            "%",
        ),
        figure("overload-undisturbed", "the same of all who are admitted", AtLeast(99.0), "%"),
        figure("overload-late", "their late segments", Unbounded, "%"),
        figure("overload-errors", "failed requests of all of them, except refusals", Unbounded, "requests"),
        figure("overload-refusal", "median time of a refusal, without loading the page", Unbounded, "ms"),
        figure("sign-in-errors", "refusals among 500 people who sign in at once", AtMost(0.0), "people"),
        figure("sign-in-time", "time until all of them are signed in", Unbounded, "s"),
        ratio(
            "requests-sign-in",
            "time of a sign-in: beside 1,000 requests for accounts in a second / without them",
            AtMost(1.2),
        ),
        figure(
            "requests-stored",
            "stored requests for accounts, of 10,000 from as many addresses",
            AtMost(50.0),
            "requests",
        ),
        figure("likes-commits", "commits for the likes of 5,000 viewers", AtMost(100.0), "commits"),
    ],
    remarks: &[
        "The tiny picture leaves out the cost of sending bytes. Of the page's 31 files, pupils load only those that \
                its document names. Schools of more than 500 pupils have cheap password \
                hashes, so the figures of their viewing leave out the cost of signing in. A goal of 1.2 means no growth, and allows for noise.",
    ],
};

const LECTURES: Topic = Topic {
    title: "Lectures",
    method: "Ratios compare the default with `--ladder full`, unless they name another side. The lecture is 64 s of generated 1080p30: slides \
             with small text, a moving pointer and a camera picture of 384x216. It is not passed through. The \
             recording has its first 16 s in Matroska, at a constant 6 Mb/s. The camera footage is 16 s of a moving \
             view with noise. Processor time is that of all ffmpeg runs. Space includes the audio, but not the original.",
    bound_heading: "Goal",
    goals: &[
        ratio("lecture-cpu", "processor time of the lecture", AtMost(0.65)),
        ratio("lecture-space", "space of its renditions", AtMost(0.45)),
        ratio("lecture-top", "bytes of its top rendition", AtMost(0.7)),
        figure("lecture-psnr", "loss of PSNR in its top rendition", AtMost(0.3), "dB"),
        ratio("lecture-first", "time until a player has the first segment of the lecture", AtMost(1.05)),
        ratio("recorded-first", "the same for the recording", AtMost(1.05)),
        ratio("camera-first", "the same for camera footage", AtMost(1.05)),
        ratio("camera-cpu", "processor time of camera footage", AtMost(0.7)),
        ratio("camera-space", "space of its renditions", AtMost(1.0)),
        figure("camera-psnr", "loss of PSNR in its top rendition", AtMost(0.5), "dB"),
        ratio("camera-plain", "its processor time / a plain run", AtMost(0.9)),
        ratio("camera-peertube", "its processor time, for five renditions / PeerTube's settings, for one", AtMost(1.5)),
        ratio("screen-peertube", "the same for the lecture's slides alone", AtMost(0.7)),
    ],
    remarks: &[
        "A goal of 1.05 means no slower, and allows for noise. PeerTube's settings run in plain ffmpeg. PeerTube \
                itself copies many H.264 sources instead, which costs next to nothing.",
    ],
};

const QUEUE: Topic = Topic {
    title: "The queue",
    method: "Ten owners have videos of 20 minutes waiting in SQLite, and five of them import theirs. The query of a worker \
             asks in turn for any job, for one of an upload, and for one of an import.",
    bound_heading: "Goal",
    goals: &[ratio("job-choice", "time to choose a job: 100,000 waiting ones / 1,000", AtMost(2.0))],
    remarks: &[],
};

const TABLES: Topic = Topic {
    title: "Moving in by a table",
    method: "`tritonctl import --dry-run` reads a table with ten columns, and prints its report. Each row has its own \
             tiny file, and one of 20 owners and groups. A collection has 50 rows.",
    bound_heading: "Goal",
    goals: &[
        ratio("table-growth", "time of a dry run: 100,000 rows / 10,000", AtMost(12.0)),
        figure("table-time", "time of a dry run of 100,000 rows", Unbounded, "s"),
    ],
    remarks: &[],
};

const SLIDES: Topic = Topic {
    title: "Slides",
    method: "The lectures are generated in 720p30: light and dark slides of 24 words that build up, with a pointer and \
             a moving speaker. One has 30 slides of 6 s. For the cost, another has 3 slides of a minute. Neither is \
             passed through. Processor time is that of the service and all its programs.",
    bound_heading: "Goal",
    goals: &[
        figure("slides-count", "slides too many or too few, of 30", AtMost(2.0), "slides"),
        figure("slides-words", "words that are read correctly", AtLeast(90.0), "%"),
        ratio("slides-cpu", "processor time of reading / of encoding, at one slide a minute", AtMost(0.1)),
        ratio("slides-camera", "the same for 16 s of camera footage in 1080p", AtMost(0.02)),
    ],
    remarks: &[],
};

const SPEECH: Topic = Topic {
    title: "Automatic captions",
    method: "The model is `base`, and the audio is ffmpeg's synthetic voice. Our processor time is that of a worker \
             and its programs for a video of ten minutes, from ready to done. It includes word times, and loading \
             the model for each piece. faster-whisper gets the same video and weights (int8, greedy, one thread), \
             computes no word times, and has loaded its model before. Each worker is pinned to its own core. The \
             video of 100 minutes has speech in its first ten, and goes to an all-in-one service. Its memory is \
             that of the first jobs. The upload is 20 s of 1080p.",
    bound_heading: "Goal",
    goals: &[
        ratio("speech-cpu", "processor time / faster-whisper", AtMost(1.6)),
        ratio("speech-two", "time until the captions are done: two workers / one worker", AtMost(0.6)),
        figure("speech-memory", "peak resident memory of a job, ten minutes of audio", AtMost(400.0), "MiB"),
        figure("speech-memory-long", "the same for 100 minutes", AtMost(400.0), "MiB"),
        figure("speech-first", "time from ready to the first captions, 100 minutes", AtMost(60.0), "s"),
        ratio("speech-upload", "time until an upload plays: during a transcription / without one", AtMost(1.15)),
    ],
    remarks: &[
        "The aim for processor time is 1.0, and the bound is the point at which it counts as a fault. Two thirds \
                of the time are matrix products in whisper.cpp. Weights of four bits would be faster, but make more errors.",
    ],
};

const PARAKEET: Topic = Topic {
    title: "Parakeet and live captions",
    method: "The jobs are measured as those of `base`. Their processor time includes Whisper's detection of languages. For \
             live captions, the 720p broadcast of the live streams gets the synthetic voice, and Chromium plays it for a \
             minute on the same cores, without painting the page. A word's delay lasts from the picture at which it \
             ends to the first caption that has it. Words count if they have at least four letters and do not recur \
             within 30 s. A word that is misheard, skipped or more than 15 s late has not appeared.",
    bound_heading: "Goal",
    goals: &[
        figure("parakeet-cpu", "processor time of a job per second of audio", AtMost(0.6), "s"),
        figure("parakeet-memory", "its peak resident memory, ten minutes of audio", AtMost(1300.0), "MiB"),
        figure("parakeet-memory-long", "the same for 100 minutes", AtMost(1300.0), "MiB"),
        figure("captions-p50", "time from a word to its live caption, median", Unbounded, "s"),
        figure("captions-p95", "its 95th percentile", AtMost(5.0), "s"),
        figure("captions-shown", "words that appear", AtLeast(95.0), "%"),
        figure("captions-picture", "95th percentile of the picture's delay meanwhile", AtMost(4.0), "s"),
        figure("captions-base-p50", "with `base`: the median", Unbounded, "s"),
        figure("captions-base-p95", "with `base`: its 95th percentile", Unbounded, "s"),
        figure("captions-base-shown", "with `base`: words that appear", Unbounded, "%"),
        figure("captions-base-picture", "with `base`: 95th percentile of the picture's delay", AtMost(4.0), "s"),
    ],
    remarks: &[
        "Live windows overlap, so Parakeet needs about a whole core. If the encoder and the viewer leave less, \
                the windows grow, and the words come later.",
    ],
};

const BACKUP: Topic = Topic {
    title: "Backups",
    method: "The installation has eight originals of 10 to 800 MB, 2 GB in all. The destination is a directory on the \
             same disk. Both sides read from the page cache.",
    bound_heading: "Goal",
    goals: &[
        ratio("backup", "time of the first backup / `cp` and `sync`", AtMost(1.5)),
        figure("backup-again", "bytes of videos that an unchanged second backup copies", AtMost(0.0), "bytes"),
        figure(
            "backup-memory",
            "peak resident memory of tritonctl in the backup and its restore",
            AtMost(200.0),
            "MiB",
        ),
        ratio("backup-encrypted", "time of the first encrypted backup / a plain one", AtMost(1.3)),
        figure(
            "backup-encrypted-memory",
            "peak resident memory of tritonctl in the encrypted backup and its restore",
            AtMost(200.0),
            "MiB",
        ),
    ],
    remarks: &[],
};

const SEARCH: Topic = Topic {
    title: "Search and lists",
    method: "The installation has 10,000 videos with 1,000,000 generated caption lines, and no accounts. One client \
             sends its requests one after the other. No search matches more than 1,000 lines.",
    bound_heading: "Goal",
    goals: &[
        figure("search-p99", "p99 of 1,000 searches for two words", AtMost(50.0), "ms"),
        figure("list-p99", "p99 of 100 lists of the newest videos", AtMost(50.0), "ms"),
    ],
    remarks: &[],
};

const QUESTIONS: Topic = Topic {
    title: "Ranked search",
    method: "10,000 private videos have 1,000,000 generated caption lines, a third of them in German. Each language has \
             100,000 invented words, whose frequencies follow Zipf's law. A question has four of the 20 most frequent \
             words, five from three lines in a row, and any other one. Every fifth has a typing mistake.",
    bound_heading: "Goal",
    goals: &[
        figure("questions-all", "p99 of 500 questions of an administrator", AtMost(100.0), "ms"),
        figure("questions-few", "the same for a person who may watch every hundredth video", AtMost(100.0), "ms"),
        figure(
            "questions-right",
            "answers that begin with one of the three lines, the lower share",
            AtLeast(90.0),
            "%",
        ),
    ],
    remarks: &[],
};

const UNIVERSITY: Topic = Topic {
    title: "A university in etcd",
    method: "The university has 50,000 hours of 1080p in 100,000 videos, with the full ladder, descriptions and \
             captions. A quarter has irregular segments. 20,000 people have a session and 500 watch positions each. \
             The invented records are committed through the journal in their packed form, to one etcd member with \
             `--snapshot-count 10000`. Then a web service starts with an empty data directory. The memory is the peak \
             of the whole run, and includes the mapped file.",
    bound_heading: "Goal",
    goals: &[
        figure("etcd-file", "etcd's file", AtMost(2048.0), "MiB"),
        figure("etcd-memory", "etcd's resident memory", AtMost(2048.0), "MiB"),
        figure("etcd-load", "time until a new web service is ready", AtMost(300.0), "s"),
    ],
    remarks: &[],
};

const GROWTH: Topic = Topic {
    title: "The growth of etcd",
    method: "The method is that of the whole university. Linear growth gives a ratio of at most 10.",
    bound_heading: "Goal",
    goals: &[
        ratio("etcd-file-growth", "etcd's file: a tenth of the university / a hundredth", AtMost(11.0)),
        ratio("etcd-memory-growth", "the same for its memory", AtMost(11.0)),
        ratio("etcd-load-growth", "the same for the time until the web service is ready", AtMost(12.0)),
    ],
    remarks: &[],
};

const LIBRARY: Topic = Topic {
    title: "A large library",
    method: "The installation has 100,000 videos without captions. 80,000 are private and at home in 2,000 \
             collections, 15,000 are shared with a group, and 5,000 are public. Each collection and each share names \
             one of 1,000 groups. A creator in 200 of them finds a quarter of the videos, and sends 300 requests of \
             each kind, one after the other.",
    bound_heading: "Goal",
    goals: &[
        figure("library-list", "p99 of the slowest list: newest, by recording, by tag, own videos", AtMost(50.0), "ms"),
        figure("library-title", "p99 of the list by title", AtMost(50.0), "ms"),
        figure(
            "library-collections",
            "p99 of the slower one: the list of collections, the videos of one",
            AtMost(50.0),
            "ms",
        ),
        figure("library-search", "p99 of searches for two words of a title", AtMost(50.0), "ms"),
    ],
    remarks: &[
        "An index has the order of titles for English, German and a few other languages. For the rest, each request \
                sorts all titles that the person finds, which takes longer than the goal at this size.",
    ],
};

const LOANS: Topic = Topic {
    title: "Loans",
    method: "The large library, but with only 25 public videos, runs with and without loans. Every third video is lent, \
             about 17 to each collection. The pupil is in 10 groups, the teacher in 200, and the newcomer in none. In a \
             third installation, 10,000 of the loans go to one internal collection. Each of six kinds of lists is \
             requested 300 times. For searches, the sides take turns with each request, and the figure is the median time \
             with loans / without, for the kind of search with the higher ratio.",
    bound_heading: "Goal",
    goals: &[
        figure("loans-pupil-list", "p99 of the slowest list of the pupil", AtMost(50.0), "ms"),
        ratio("loans-pupil-search", "searches of the pupil", AtMost(1.3)),
        figure(
            "loans-newcomer-list",
            "p99 of the slowest list of the newcomer, who finds almost nothing",
            AtMost(50.0),
            "ms",
        ),
        ratio("loans-newcomer-search", "searches of the newcomer", AtMost(1.3)),
        figure("loans-teacher-list", "p99 of the slowest list of the teacher", AtMost(50.0), "ms"),
        ratio("loans-teacher-search", "searches of the teacher", AtMost(1.3)),
        figure(
            "loans-internal-list",
            "p99 of the slowest list of the pupil, with the internal collection",
            AtMost(50.0),
            "ms",
        ),
        ratio("loans-internal-search", "searches of the pupil, with the internal collection", AtMost(1.3)),
    ],
    remarks: &["People find more videos with loans than without, so a part of each ratio is the larger result."],
};

const ATTENDANCE: Topic = Topic {
    title: "Attendance",
    method: "A collection has 100 videos. Four of five people in its audience have watched them all, and the others have \
             not begun. The owner lists everybody. With linear growth, the time per person stays the same.",
    bound_heading: "Goal",
    goals: &[
        ratio("attendance-pages", "time per person for all pages: 5,000 people / 500", AtMost(1.3)),
        ratio("attendance-csv", "time per person for the CSV file: 5,000 people / 500", AtMost(1.3)),
    ],
    remarks: &[],
};

const LAUNCHES: Topic = Topic {
    title: "Launches from a learning platform",
    method: "500 new learners open a new course from a test platform, 100 at a time and all from one address. Each of \
             them goes through login and launch, and reads the collection.",
    bound_heading: "Goal",
    goals: &[
        figure("launches-sqlite", "500 first launches, with SQLite", AtMost(60.0), "s"),
        figure("launches-etcd", "500 first launches, with etcd", AtMost(60.0), "s"),
        figure("launches-failed", "launches that fail", AtMost(0.0), "launches"),
        figure("launches-collections", "collections that they create", AtMost(1.0), "collections"),
    ],
    remarks: &[],
};

const COMMENTS: Topic = Topic {
    title: "Comments",
    method: "A comment has 100 characters. Three of four begin a thread at a moment, and the fourth is a reply. A viewer \
             asks for 20 threads; the first page also has the marks of the timeline. The space is that of 100,000 \
             comments by 1,000 people in discussions of 50, times ten.",
    bound_heading: "Goal",
    goals: &[
        ratio("comments-first", "time of the first page: 10,000 comments / 100", AtMost(2.0)),
        ratio("comments-middle", "time of a page in the middle: 10,000 comments / 100", AtMost(2.0)),
        figure("comments-sqlite", "a million comments in SQLite", Unbounded, "MiB"),
        figure("comments-etcd", "a million comments in etcd's file", Unbounded, "MiB"),
    ],
    remarks: &[],
};

const PUBLIC_SITE: Topic = Topic {
    title: "A large public site",
    method: "Two installations have 10,000 and 100,000 public videos with two tags each, in 1,000 channels. Both show view \
             counts. A visitor sends the requests of each page, one after the other. The videos have no files.",
    bound_heading: "Goal",
    goals: &[
        ratio("public-home", "time of the requests for Home: 100,000 videos / 10,000", AtMost(2.0)),
        ratio("public-channel", "time of the requests for a channel: 100,000 videos / 10,000", AtMost(2.0)),
        ratio("public-related", "time of the list Up next: 100,000 videos / 10,000", AtMost(2.0)),
        ratio("public-watch", "time of the requests before a video starts: 100,000 videos / 10,000", AtMost(2.0)),
        ratio("public-sitemap", "time of one part of the sitemap: 100,000 videos / 10,000", AtMost(2.0)),
        figure("public-index", "time of the sitemap's index with 100,000 videos", Unbounded, "ms"),
    ],
    remarks: &[],
};

const PEOPLE: Topic = Topic {
    title: "100,000 people",
    method: "Two installations have 10,000 and 100,000 people. Each person is in one of four years, and in one of 500 \
             classes with a leader. One client sends the requests of the page, one after the other. A rare text finds one \
             person, a first name one in 200, and a common text a tenth or more. The space is that of 20,000 people from \
             a learning platform, times five. Each has eight courses and two sessions, and has watched nothing.",
    bound_heading: "Goal",
    goals: &[
        ratio("people-sign-in", "time of a sign-in: 100,000 people / 10,000", AtMost(2.0)),
        ratio("people-page", "the same for opening the People page, its next page or a group, at worst", AtMost(2.0)),
        ratio("people-search", "the same for a search on this page, at worst", AtMost(2.0)),
        ratio("people-share", "the same for opening or saving the share dialog, at worst", AtMost(2.0)),
        ratio("people-share-search", "the same for a search in this dialog, at worst", AtMost(2.0)),
        figure("people-sqlite", "100,000 people in SQLite", Unbounded, "MiB"),
        figure("people-etcd", "100,000 people in etcd's file", Unbounded, "MiB"),
    ],
    remarks: &["The list of groups grows with the number of groups, which is the same on both sides. Courses of a \
                learning platform are not groups."],
};

const ZIP: Topic = Topic {
    title: "Downloading a collection",
    method: "The ZIP file has two originals of 5 GB, and Python's `zipfile` verifies it. The cache of the embedded \
             storage node is off for it; by default, any reads fill that with 64 MiB.",
    bound_heading: "Goal",
    goals: &[figure(
        "zip-memory",
        "growth of the resident memory of web-svc during a ZIP file of 10 GB",
        AtMost(50.0),
        "MiB",
    )],
    remarks: &[],
};

const STATISTICS: Topic = Topic {
    title: "Statistics",
    method: "2,000 simulated viewers, each with an address of its own, begin within 20 s and watch 80 s in real time. They \
             report as often as the page's player. One web service with SQLite counts them. The rate includes all of its \
             commits in these 100 s. It is then stopped and started, and the figures of every video are compared with \
             the reports.",
    bound_heading: "Goal",
    goals: &[
        figure("statistics-one-video", "commits, if all watch the same video", AtMost(1.0), "per second"),
        figure("statistics-own-videos", "commits, if each watches another video", AtMost(1.0), "per second"),
        figure("statistics-wrong", "videos whose views, time watched or curve are not exact", AtMost(0.0), "videos"),
    ],
    remarks: &[],
};

const SERVING: Topic = Topic {
    title: "Serving, compared with nginx",
    method: "wrk requests the same content from both sides over the loopback interface, and shares the processors \
             with them. It uses 16 connections for 1 MiB, and 64 for 200 KiB. The ratios compare requests per second.",
    bound_heading: "Limit against regression",
    goals: &[
        ratio("web-hot-sendfile-1m", "web-svc from its hot cache, 1 MiB / nginx sendfile", AtLeast(0.6)),
        ratio("web-hot-proxy-cache-1m", "web-svc from its hot cache, 1 MiB / nginx proxy_cache", AtLeast(0.9)),
        ratio("web-hot-sendfile-200k", "web-svc from its hot cache, 200 KiB / nginx sendfile", AtLeast(0.45)),
        ratio("web-hot-proxy-cache-200k", "web-svc from its hot cache, 200 KiB / nginx proxy_cache", AtLeast(0.7)),
        ratio("get-1m-hot", "node, 1 MiB, one hot blob / nginx sendfile", AtLeast(0.7)),
        ratio("get-1m-set", "node, 1 MiB, 1,000 blobs / nginx sendfile", AtLeast(0.45)),
        ratio("get-200k-hot", "node, 200 KiB, one hot blob / nginx sendfile", AtLeast(0.4)),
        ratio("get-200k-set", "node, 200 KiB, 1,000 blobs / nginx sendfile", AtLeast(0.5)),
    ],
    remarks: &[
        "The limits lie a quarter below the lowest medians seen, because single rounds differ by 30 %. `sendfile` \
         spares nginx a copy, while the services send only bytes that they have verified. A gigabit link carries \
         about 600 segments of 200 KiB per second; compare the [rates](#rates-and-costs).",
    ],
};

const HTTPS: Topic = Topic {
    title: "HTTPS, compared with nginx",
    method: "The method is that for serving. Both sides use HTTP/1.1 and TLS 1.3, with the same certificate and cipher.",
    bound_heading: "Goal",
    goals: &[ratio("web-hot-tls-1m", "web-svc from its hot cache, 1 MiB / nginx", AtLeast(1.0))],
    remarks: &[],
};

const RELAY: Topic = Topic {
    title: "Relaying, compared with nginx",
    method: "A *relay* fetches every segment from a storage node, or from a second nginx, and caches nothing. Ours \
             also verifies a checksum. The method and the limits are like those for serving.",
    bound_heading: "Goal",
    goals: &[
        ratio("relay-1m", "web-svc as a relay, 1 MiB / nginx proxy_pass", AtLeast(0.85)),
        ratio("relay-200k", "web-svc as a relay, 200 KiB / nginx proxy_pass", AtLeast(0.45)),
    ],
    remarks: &[],
};

const READ_COST: Topic = Topic {
    title: "The cost of a read",
    method: "wrk compares two kinds of requests to our own services. The blobs of the full node have 64 bytes each, \
             and its memory cache is off. It is killed before each restart, so it cannot prepare for the start.",
    bound_heading: "Goal",
    goals: &[
        ratio("web-hot-private-200k", "requests/s for hot segments: a private video / a public one", AtLeast(0.9)),
        ratio("web-hot-s3-200k", "requests/s for hot segments: stored in S3 (SeaweedFS) / on a node", AtLeast(0.9)),
        ratio("population-read", "cost of one read: 1,000,000 blobs on the node / 1,000 blobs", AtMost(1.2)),
        figure("population-restart", "restart of a node with 1,000,000 blobs until it answers", AtMost(2.0), "s"),
    ],
    remarks: &[],
};

const WRITES: Topic = Topic {
    title: "Durable writes",
    method: "The *plain loop* is one thread that writes a file, syncs it, renames it and syncs the directory. The \
             ratios compare writes per second. All sides use the same disk.",
    bound_heading: "Goal",
    goals: &[
        ratio("put-1m", "PUT of 1 MiB, one writer, one node / the plain loop", AtLeast(0.75)),
        ratio("put-200k", "PUT of 200 KiB, 16 writers, one node / the plain loop", AtLeast(2.0)),
        ratio("put-r3", "PUT of 1 MiB, one writer, three replicas / the plain loop", AtLeast(0.25)),
        figure("put-memory", "peak resident memory of a node under 16 PUTs of 64 MiB", AtMost(120.0), "MiB"),
    ],
    remarks: &["The side `16 plain loops` shows what the disk allows for small parallel writes. A node also receives \
                and hashes each blob, on processors that it shares with the writers. So it can miss this goal on a \
                machine with few cores. Users do not notice: small blobs are segments, and ffmpeg produces them far \
                more slowly than a node stores them."],
};

const REBALANCING: Topic = Topic {
    title: "Rebalancing",
    method: "A new node copies 2.5 GiB from the only other one, while 8 viewers read 8 MB/s from it.",
    bound_heading: "Goal",
    goals: &[
        figure("rebalance-rate", "copy rate of the rebalance", AtLeast(100.0), "MB/s"),
        ratio("rebalance-p99", "p99 of the viewers' reads: during the rebalance / before it", AtMost(2.0)),
    ],
    remarks: &[
        "Background throttling limits the copy rate on purpose, so that viewers come first. Here, both nodes and \
                the viewers share the processors and the disk, and most reads come from the page cache. So a few \
                milliseconds can miss the goal.",
    ],
};

impl Goal {
    /// Returns true if the figure meets the goal.
    pub(crate) fn is_met(&self, value: f64) -> bool {
        match self.bound {
            AtLeast(bound) => value >= bound,
            AtMost(bound) => value <= bound,
            Unbounded => true,
        }
    }

    /// The limit as text.
    pub(crate) fn bound_text(&self) -> String {
        match self.bound {
            AtLeast(bound) => format!("≥ {bound} {}", self.unit),
            AtMost(bound) => format!("≤ {bound} {}", self.unit),
            Unbounded => format!("none ({})", self.unit),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_are_unique_and_bounds_point_the_right_way() {
        let mut ids: Vec<_> = TOPICS.iter().flat_map(|topic| topic.goals).map(|goal| goal.id).collect();
        let count = ids.len();
        ids.sort_unstable();
        ids.dedup();
        assert_eq!(ids.len(), count);
        let (least, most) = (ratio("a", "a", AtLeast(2.0)), ratio("b", "b", AtMost(2.0)));
        assert!(least.is_met(2.0) && !least.is_met(1.9));
        assert!(most.is_met(2.0) && !most.is_met(2.1));
    }
}
