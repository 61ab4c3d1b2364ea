//! Features that every process of an installation has to know before anybody uses them.

/// A feature, or a form of a record, that older processes would ignore or misread.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Feature {
    /// People, and videos that not everybody may watch.
    Accounts,
    /// Videos that viewers may not download.
    DownloadSwitch,
    /// An audience other than everybody for uploads that name none.
    DefaultAudience,
    /// Videos that wait for their time, or for their release after a hand-in.
    WithheldVideos,
    /// Invitations that several people can accept.
    SharedInvitations,
    /// Transcriptions, which begin when a worker publishes their video.
    Transcription,
    /// The packed form of finished generations and of watch positions.
    PackedRecords,
    /// Cuts and replaced files.
    EditedVideos,
    /// Collections that record who has watched.
    Attendance,
    /// Recovered videos that wait until somebody has looked at them.
    Reviews,
    /// Uploads that wait until their maker releases them.
    Drafts,
    /// Hand-in links whose videos begin with downloads off.
    HandInDownloads,
    /// The slides of videos, with their blobs and jobs.
    Slides,
    /// Codes that people need beside their password.
    SecondFactor,
    /// Storage nodes that have to be reached with TLS.
    NodeTls,
    /// Streams, and videos that are still being sent.
    Live,
    /// People who lead a group, and their links.
    GroupLeaders,
    /// Videos that are lent to other collections.
    Loans,
    /// Videos and collections with an end, and archived collections.
    Ends,
    /// The end of a year, which locks groups while it moves them.
    YearEnd,
    /// Comments and their discussions.
    Comments,
    /// Mails and webhooks.
    Outbox,
    /// Learning platforms, with their courses, people and sessions.
    Lti,
    /// The early renditions, with their blobs and jobs.
    EarlyRenditions,
    /// Playback grants that name their person, and end with that person's rights.
    PersonalGrants,
    /// Texts that say what a video shows.
    Descriptions,
    /// The captions of running broadcasts, with their blobs.
    LiveCaptions,
    /// Rebalances that get a new target while they run.
    Replanning,
    /// Plans with cheaper settings, slow frame rates or mended sound.
    TunedEncoding,
    /// Assignments with instructions or reminders, and more than ten in a collection.
    Assignments,
    /// New files that people must watch again.
    WatchAgain,
    /// Plans that keep the proportions of all frames, and the voices of all channels.
    WholeRecordings,
    /// Plans that copy more sources and store the copy once, and videos that are encoded when people watch them.
    CheapUploads,
    /// Broadcasts with short segments.
    LowLatency,
    /// The public names of people.
    Channels,
    /// Likes, reports, and requests for accounts.
    TakingPart,
    /// Loans that learners get only after they have opened the link in their learning platform.
    PickedLoans,
}

impl Feature {
    /// The features of this version.
    pub const ALL: [Self; 37] = [
        Self::Accounts,
        Self::DownloadSwitch,
        Self::DefaultAudience,
        Self::WithheldVideos,
        Self::SharedInvitations,
        Self::Transcription,
        Self::PackedRecords,
        Self::EditedVideos,
        Self::Attendance,
        Self::Reviews,
        Self::Drafts,
        Self::HandInDownloads,
        Self::Slides,
        Self::SecondFactor,
        Self::NodeTls,
        Self::Live,
        Self::GroupLeaders,
        Self::Loans,
        Self::Ends,
        Self::YearEnd,
        Self::Comments,
        Self::Outbox,
        Self::Lti,
        Self::EarlyRenditions,
        Self::PersonalGrants,
        Self::Descriptions,
        Self::LiveCaptions,
        Self::Replanning,
        Self::TunedEncoding,
        Self::Assignments,
        Self::WatchAgain,
        Self::WholeRecordings,
        Self::CheapUploads,
        Self::LowLatency,
        Self::Channels,
        Self::TakingPart,
        Self::PickedLoans,
    ];

    /// The name with which processes announce the feature. It never changes.
    pub fn name(self) -> &'static str {
        match self {
            Self::Accounts => "accounts",
            Self::DownloadSwitch => "download-switch",
            Self::DefaultAudience => "default-audience",
            Self::WithheldVideos => "withheld-videos",
            Self::SharedInvitations => "shared-invitations",
            Self::Transcription => "transcription",
            Self::PackedRecords => "packed-records",
            Self::EditedVideos => "edited-videos",
            Self::Attendance => "attendance",
            Self::Reviews => "reviews",
            Self::Drafts => "drafts",
            Self::HandInDownloads => "hand-in-downloads",
            Self::Slides => "slides",
            Self::SecondFactor => "second-factor",
            Self::NodeTls => "node-tls",
            Self::Live => "live",
            Self::GroupLeaders => "group-leaders",
            Self::Loans => "loans",
            Self::Ends => "ends",
            Self::YearEnd => "year-end",
            Self::Comments => "comments",
            Self::Outbox => "outbox",
            Self::Lti => "lti",
            Self::EarlyRenditions => "early-renditions",
            Self::PersonalGrants => "personal-grants",
            Self::Descriptions => "descriptions",
            Self::LiveCaptions => "live-captions",
            Self::Replanning => "replanning",
            Self::TunedEncoding => "tuned-encoding",
            Self::Assignments => "assignments",
            Self::WatchAgain => "watch-again",
            Self::WholeRecordings => "whole-recordings",
            Self::CheapUploads => "cheap-uploads",
            Self::LowLatency => "low-latency",
            Self::Channels => "channels",
            Self::TakingPart => "taking-part",
            Self::PickedLoans => "picked-loans",
        }
    }

    /// The harm that an older process would do. It follows the word "would".
    pub fn harm(self) -> &'static str {
        match self {
            Self::Accounts => "show private videos to everybody",
            Self::DownloadSwitch => "let viewers download a video whose downloads are off",
            Self::DefaultAudience => "publish uploads that name no audience",
            Self::WithheldVideos => "show videos before their time",
            Self::SharedInvitations => "end an invitation for a class after its first use",
            Self::Transcription => "let automatic captions wait for ever",
            Self::PackedRecords => "fail to play finished videos",
            Self::EditedVideos => "show removed parts, and delete replaced files",
            Self::Attendance => "miss viewers, and keep the records of deleted people",
            Self::Reviews => "show recovered videos that nobody has checked",
            Self::Drafts => "show recordings before their release",
            Self::HandInDownloads => "offer handed-in files for download",
            Self::Slides => "keep the slides of deleted videos",
            Self::SecondFactor => "let people sign in without their second factor",
            Self::NodeTls => "send videos to the nodes without encryption",
            Self::Live => "fail to play broadcasts, and delete them",
            Self::GroupLeaders => "let the leaders of a renamed or deleted group lead the next one with its name",
            Self::Loans => "let the editors of a collection show lent videos to anybody",
            Self::Ends => "show videos after their end, and accept hand-ins for archived collections",
            Self::YearEnd => "let people join a group whose name is about to pass to another class",
            Self::Comments => "keep the comments of removed people and of deleted videos",
            Self::Outbox => "miss events, and deliver nothing as the leader",
            Self::Lti => "end the loans of instructors, and show internal videos to people from a learning platform",
            Self::EarlyRenditions => "fail to play new videos, and let them wait for unknown jobs",
            Self::PersonalGrants => "refuse the addresses of restricted videos",
            Self::Descriptions => "show them as captions",
            Self::LiveCaptions => "neither write nor serve them",
            Self::Replanning => "miss recent uploads",
            Self::TunedEncoding => "encode parts of a video with other settings",
            Self::Assignments => "hide instructions, send wrong reminders, and drop earlier assignments",
            Self::WatchAgain => "count people as finished who have watched only the former file",
            Self::WholeRecordings => "stretch parts of a video, and leave out channels of its sound",
            Self::CheapUploads => "serve broken segments of copied videos, and stall videos that wait for viewers",
            Self::LowLatency => "write and list their segments with a wrong length",
            Self::TakingPart => "keep the likes, the reports and the requests of removed people",
            Self::PickedLoans => "show the videos of hidden activities to the whole course",
            Self::Channels => "keep the channels of removed people, and put videos into the channel of a new owner",
        }
    }

    /// The action that has to wait for the feature, as the beginning of a sentence.
    pub fn action(self) -> &'static str {
        match self {
            Self::Accounts => "Creating accounts and restricting videos",
            Self::DownloadSwitch => "Turning downloads off",
            Self::DefaultAudience => "Limiting who can watch new uploads",
            Self::WithheldVideos => "Scheduling videos and creating hand-in links",
            Self::SharedInvitations => "Inviting several people with one link",
            Self::Transcription => "Creating automatic captions",
            Self::PackedRecords => "Packing the metadata",
            Self::EditedVideos => "Cutting videos and replacing their files",
            Self::Attendance => "Recording who has watched",
            Self::Reviews => "Importing recovered videos",
            Self::Drafts => "Recording on the page",
            Self::HandInDownloads => "Collecting videos with downloads off",
            Self::Slides => "Reading slides",
            Self::SecondFactor => "Using a second factor",
            Self::NodeTls => "Encrypting the traffic to storage nodes",
            Self::Live => "Live streaming",
            Self::GroupLeaders => "Naming the leaders of groups",
            Self::Loans => "Lending videos",
            Self::Ends => "Setting an end, and archiving collections",
            Self::YearEnd => "Ending the year",
            Self::Comments => "Allowing comments",
            Self::Outbox => "Sending mails and webhooks",
            Self::Lti => "Connecting a learning platform",
            Self::EarlyRenditions => "Playing all of a video while it is encoded",
            Self::PersonalGrants => "Ending playback when a person leaves a group or a course",
            Self::Descriptions => "Adding audio descriptions",
            Self::LiveCaptions => "Turning live captions on",
            Self::Replanning => "Changing a running rebalance",
            Self::TunedEncoding => "Encoding at a lower cost, and mending sound",
            Self::Assignments => "Using instructions, reminders or more than ten assignments",
            Self::WatchAgain => "Asking people to watch a new file again",
            Self::WholeRecordings => "Keeping all shapes and all channels of a recording",
            Self::CheapUploads => "Storing copies once, and encoding videos when they are watched",
            Self::LowLatency => "Giving streams a low latency",
            Self::Channels => "Creating channels",
            Self::TakingPart => "Allowing likes, reports or requests for accounts",
            Self::PickedLoans => "Picking videos in a learning platform",
        }
    }
}
