//! The goals for thousands of viewers at once.

use super::{
    Bound::{AtLeast, AtMost, Unbounded},
    Topic, figure, ratio, unit,
};

pub(super) const AUDIENCE: Topic = Topic {
    title: "A whole school",
    method: "One thread beside the service sends the requests of the watch page for all pupils, with HTTP/1.1 on \
             loopback. Each second, 50 pupils sign in and open a video of their course. Then all watch for a minute, \
             and report their attendance. The video has 64x36 pixels. The discussion has 20 comments, and gets \
             another one every 20 s. A segment is late if it arrives after its time to play. Browsers stop slightly \
             earlier. Rates leave out the arrivals. In the overloaded broadcast, 1,400 people arrive at ten a second. \
             Loopback has no limit per address, so the tests with 5,000 and 2,000 viewers get 12,288 connections in \
             all, as one address does with 2 GiB.",
    bound_heading: "Goal",
    goals: &[
        figure("lesson-viewers", "lesson for 5,000: viewers whose playback starts", AtLeast(5000.0), unit::VIEWERS),
        figure(
            "lesson-start",
            "lesson for 5,000: longest time from signing in to playback",
            AtMost(10.0),
            unit::SECONDS,
        ),
        figure("lesson-errors", "lesson for 5,000: failed requests", AtMost(0.0), unit::REQUESTS),
        figure("lesson-late", "lesson for 5,000: share of late segments", AtMost(0.1), unit::PERCENT),
        figure(
            "lesson-memory",
            "lesson for 5,000: peak memory of web-svc with its storage node",
            AtMost(1024.0),
            unit::MIB,
        ),
        figure(
            "lesson-cpu",
            "lesson for 5,000: processor time of web-svc per viewer and minute",
            Unbounded,
            unit::MILLISECONDS,
        ),
        figure("lesson-commits", "lesson for 1,000: rate of metadata commits", AtMost(3.0), unit::COMMITS_PER_SECOND),
        figure(
            "broadcast-viewers",
            "broadcast for 2,000: viewers whose playback starts",
            AtLeast(2000.0),
            unit::VIEWERS,
        ),
        figure(
            "broadcast-start",
            "broadcast for 2,000: longest time from signing in to playback",
            Unbounded,
            unit::SECONDS,
        ),
        figure("broadcast-errors", "broadcast for 2,000: failed requests", AtMost(0.0), unit::REQUESTS),
        figure("broadcast-late", "broadcast for 2,000: share of late segments", AtMost(0.1), unit::PERCENT),
        figure(
            "broadcast-memory",
            "broadcast for 2,000: peak memory of web-svc with its storage node",
            AtMost(1024.0),
            unit::MIB,
        ),
        figure(
            "broadcast-cpu",
            "broadcast for 2,000: processor time of web-svc per viewer and minute",
            Unbounded,
            unit::MILLISECONDS,
        ),
        ratio(
            "broadcast-cost",
            "broadcast for 300: processor time of the measured commit / of release 0.4.0",
            AtMost(0.2),
        ),
        ratio(
            "broadcast-slow-storage",
            "broadcast for 200: time to get a manifest with storage delayed by 300 ms / without a delay",
            AtMost(1.2),
        ),
        figure(
            "broadcast-slow-undisturbed",
            "broadcast for 200 with storage delayed by 300 ms: viewers without a late segment",
            AtLeast(99.0),
            unit::PERCENT,
        ),
        figure(
            "cache-lesson-hits",
            "restricted lesson for 1,000 behind nginx: cache hit rate of segments",
            AtLeast(98.0),
            unit::PERCENT,
        ),
        figure(
            "cache-lesson-late",
            "restricted lesson for 1,000 behind nginx: share of late segments",
            AtMost(0.1),
            unit::PERCENT,
        ),
        figure(
            "cache-lesson-cpu",
            "restricted lesson for 1,000 behind nginx: processor time of web-svc per viewer and minute",
            Unbounded,
            unit::MILLISECONDS,
        ),
        figure(
            "cache-broadcast-hits",
            "restricted broadcast for 1,000 behind nginx: cache hit rate of segments",
            AtLeast(98.0),
            unit::PERCENT,
        ),
        figure(
            "cache-broadcast-late",
            "restricted broadcast for 1,000 behind nginx: share of late segments",
            AtMost(0.1),
            unit::PERCENT,
        ),
        figure(
            "cache-broadcast-cpu",
            "restricted broadcast for 1,000 behind nginx: processor time of web-svc per viewer and minute",
            Unbounded,
            unit::MILLISECONDS,
        ),
        figure(
            "overload-viewers",
            "overloaded broadcast: viewers admitted by a service that has a part of one core",
            Unbounded,
            unit::VIEWERS,
        ),
        ratio("overload-factor", "overloaded broadcast: people who want to watch / viewers admitted", AtLeast(3.0)),
        figure(
            "overload-first",
            "overloaded broadcast: viewers without a late segment, of those admitted before the first refusal",
            AtLeast(99.0),
            unit::PERCENT,
        ),
        figure(
            "overload-undisturbed",
            "overloaded broadcast: viewers without a late segment, of all who are admitted",
            AtLeast(99.0),
            unit::PERCENT,
        ),
        figure("overload-late", "overloaded broadcast: share of late segments", Unbounded, unit::PERCENT),
        figure(
            "overload-errors",
            "overloaded broadcast: failed requests, not counting refusals",
            Unbounded,
            unit::REQUESTS,
        ),
        figure(
            "overload-refusal",
            "overloaded broadcast: median time to refuse a request, without loading the page",
            Unbounded,
            unit::MILLISECONDS,
        ),
        figure("sign-in-errors", "500 sign-ins at once: people who are refused", AtMost(0.0), unit::PEOPLE),
        figure("sign-in-time", "500 sign-ins at once: time until everybody is signed in", Unbounded, unit::SECONDS),
        ratio(
            "requests-sign-in",
            "time of a sign-in: beside 1,000 account requests in a second / without account requests",
            AtMost(1.2),
        ),
        figure(
            "requests-stored",
            "account requests that are stored, of 10,000 from as many addresses",
            AtMost(50.0),
            unit::REQUESTS,
        ),
        figure("likes-commits", "metadata commits for the likes of 5,000 viewers", AtMost(100.0), unit::COMMITS),
    ],
    remarks: &[
        "The tiny video leaves out the cost of sending bytes. Of the page's 31 files, pupils load only those that its \
         document names. Schools of more than 500 pupils have cheap password hashes, so the figures of their viewing \
         leave out the cost of signing in. A goal of 1.2 means no growth, and allows for noise.",
    ],
};

pub(super) const STATISTICS: Topic = Topic {
    title: "Statistics",
    method: "2,000 simulated viewers, each with an address of its own, begin within 20 s and watch 80 s in real time. \
             They report as often as the page's player. One web service with SQLite counts them. The rate includes \
             all of its commits in these 100 s. It is then stopped and started, and the figures of every video are \
             compared with the reports.",
    bound_heading: "Goal",
    goals: &[
        figure(
            "statistics-one-video",
            "rate of metadata commits while 2,000 viewers watch the same video",
            AtMost(1.0),
            unit::COMMITS_PER_SECOND,
        ),
        figure(
            "statistics-own-videos",
            "rate of metadata commits while 2,000 viewers each watch a different video",
            AtMost(1.0),
            unit::COMMITS_PER_SECOND,
        ),
        figure(
            "statistics-wrong",
            "videos whose views, watch time or retention curve differ from the players' reports",
            AtMost(0.0),
            unit::VIDEOS,
        ),
    ],
    remarks: &[],
};
