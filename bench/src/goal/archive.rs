//! The goals for videos that nobody has watched, and for copied ones.

use super::{
    Bound::{AtMost, Unbounded},
    Topic, ratio,
};

pub(super) const UNWATCHED: Topic = Topic {
    title: "An archive that nobody watches",
    method: "It has 100 generated videos of 32 s in 1080p30: 40 meetings with slides, 30 lectures from an editor, 10 from a \
             screen recorder in Matroska, 10 from a camera in H.264 at 16 Mb/s, and 10 in HEVC. Ratios compare the processor \
             time of the service and its programs until all are ready. `when-watched` gets all 100. `always` and PeerTube's \
             settings get one of each kind, which is counted as often as it occurs.",
    bound_heading: "Goal",
    goals: &[
        ratio("archive-saving", "`when-watched` / `always`", Unbounded),
        ratio("archive-hevc", "the same for the camera footage in HEVC", AtMost(0.1)),
        ratio("archive-peertube", "`when-watched` / PeerTube's rules", AtMost(1.0)),
        ratio("archive-always-peertube", "`always` / PeerTube's rules", Unbounded),
    ],
    remarks: &[
        "PeerTube's rules run in plain ffmpeg. They copy 80 of the videos, and encode the camera footage in one quality. \
                So PeerTube is cheaper for an archive that it can copy whole. Longer videos save more, because each one has \
                a fixed cost.",
    ],
};

pub(super) const COPIED: Topic = Topic {
    title: "Copied segments",
    method: "One client loads the segments of a copied video in 720p at 2.5 Mb/s, one after the other. Ratios compare the \
             time for excerpts of the original with that for segments that are stored whole.",
    bound_heading: "Goal",
    goals: &[
        ratio("copied-cold", "time without the cache of the web service", AtMost(1.5)),
        ratio("copied-warm", "time from that cache", AtMost(1.05)),
    ],
    remarks: &[],
};
