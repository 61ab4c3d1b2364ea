//! Says for each operation of the API document who may use it.

/// The people who may use an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Access {
    /// Everybody.
    Everybody,
    /// Everybody, but a restricted video does not exist for those who may not watch or manage it.
    OfVideo,
    /// The same for a collection or a stream.
    OfCollection,
    /// Everybody with the address of the media, which contains a grant. Cookies do not matter.
    Media,
    /// The same, with the status that caches need for a refusal.
    Caches,
    /// People who may upload videos. An upload of somebody else does not exist.
    Uploaders,
    /// People who are signed in.
    SignedIn,
    /// Only the person in the path, and for some operations administrators.
    Oneself,
    /// Only the session of a launch from a learning platform.
    Launches,
    /// Administrators and the leaders of a group. The tests in `accounts/group_leaders.rs` check how far they reach.
    GroupLeaders,
    /// Administrators.
    Admins,
}

const FURTHER_TABLES: [fn(&str) -> Option<Access>; 7] = [
    access_for_taking_part,
    access_in_library,
    access_for_platforms,
    access_to_broadcasts,
    access_to_channels,
    access_to_media,
    access_to_reports,
];

/// Every operation must be listed here, so that nobody forgets to decide who may use it.
pub(super) fn access(operation: &str) -> Option<Access> {
    Some(match operation {
        "listVideos"
        | "showVideoFilters"
        | "search"
        | "describeUploads"
        | "describeUpload"
        | "showSession"
        | "signIn"
        | "signOut"
        | "setUp"
        | "healthz"
        | "readyz"
        | "livez"
        | "trafficz"
        | "metrics"
        | "openLink"
        | "openCollectionLink"
        | "openHandInLink"
        | "openStreamLink"
        | "listCollections"
        | "oembed"
        | "showSite"
        | "showLogo"
        | "showInvitation"
        | "acceptInvitation"
        | "showPasswordLink"
        | "usePasswordLink"
        | "resetPassword"
        | "confirmEmail"
        | "unsubscribe"
        | "openUnsubscription"
        | "beginProviderSignIn"
        | "finishProviderSignIn" => Access::Everybody,
        "showVideo"
        | "editVideo"
        | "deleteVideo"
        | "retryVideo"
        | "encodeVideo"
        | "followVideo"
        | "listCaptions"
        | "putCaption"
        | "postCaption"
        | "deleteCaption"
        | "putDescriptions"
        | "deleteDescriptions"
        | "downloadOriginal"
        | "downloadEpisode"
        | "restoreVideo"
        | "listLinks"
        | "createLink"
        | "deleteLink"
        | "restoreLink"
        | "putPosition"
        | "putPoster"
        | "deletePoster"
        | "listDuplicates"
        | "endLoan"
        | "downloadVideos"
        | "putCuts"
        | "putSound"
        | "deleteCuts"
        | "showUncut"
        | "uncutFile"
        | "uncutMediaFile"
        | "showWaveform"
        | "replaceFile"
        | "cancelReplacement"
        | "restoreFormerFile"
        | "deleteFormerFile"
        | "listSlides"
        | "readSlides"
        | "startTranscription"
        | "cancelTranscription"
        | "listComments"
        | "createComment"
        | "editComment"
        | "deleteComment"
        | "editDiscussion" => Access::OfVideo,
        // Creators search for people and groups to share a video with.
        "listUsers" | "listGroups" | "createVideo" | "createUpload" | "showUpload" | "showUploadedVideo"
        | "appendUpload" | "deleteUpload" | "createCollection" | "findFile" | "importRows" | "createStream"
        | "beginBroadcast" => Access::Uploaders,
        "deletePosition" | "listUnfinished" | "listHistory" | "listTokens" | "createToken" | "deleteToken"
        | "listSessions" | "deleteSession" | "editVideos" | "showOwnVideos" | "showSaved" | "unpinCollection"
        | "listQuestions" | "listNotices" | "readNotices" | "listStreams" => Access::SignedIn,
        "listInvitations" | "createInvitation" | "deleteInvitation" | "createPasswordLink" | "listGroupMembers"
        | "removeGroupMember" | "mailPasswordLink" => Access::GroupLeaders,
        "listWebhooks" | "createWebhook" | "showWebhook" | "editWebhook" | "deleteWebhook" | "testWebhook"
        | "setGroupLeaders" | "createUser" | "showUser" | "editUser" | "deleteUser" | "linkIdentity"
        | "listActivity" | "editSite" | "putLogo" | "deleteLogo" | "editUsers" | "importUsers" | "createGroup"
        | "renameGroup" | "deleteGroup" | "endGroupShares" | "showBelongings" | "handOver" | "exportUser"
        | "removeUser" | "deleteSecondFactor" | "showYearEnd" | "previewYearEnd" | "endYear" | "continueYearEnd"
        | "cancelYearEnd" | "countRoles" | "testMail" | "showNextSteps" => Access::Admins,
        "beginSecondFactor" | "confirmSecondFactor" => Access::Oneself,
        _ => return FURTHER_TABLES.iter().find_map(|of| of(operation)),
    })
}

fn access_to_media(operation: &str) -> Option<Access> {
    match operation {
        "dashManifest" | "hlsMaster" | "poster" | "storyboard" | "storyboardSprite" | "captionFile" | "mediaFile"
        | "slidePicture" => Some(Access::Media),
        "reportExperience" => Some(Access::Everybody),
        "checkMediaAccess" => Some(Access::Caches),
        _ => None,
    }
}

fn access_to_channels(operation: &str) -> Option<Access> {
    Some(match operation {
        "listChannels" | "showChannel" | "showChannelPicture" | "showFrontPage" => Access::Everybody,
        "listRelated" => Access::OfVideo,
        "followChannel" | "unfollowChannel" => Access::SignedIn,
        "showOwnChannel" | "saveChannel" | "deleteChannel" | "putChannelPicture" | "deleteChannelPicture" => {
            Access::Oneself
        }
        _ => return None,
    })
}

fn access_for_taking_part(operation: &str) -> Option<Access> {
    Some(match operation {
        "requestAccount" => Access::Everybody,
        "showLikes" | "likeVideo" | "unlikeVideo" | "createReport" => Access::OfVideo,
        "listAccountRequests"
        | "approveAccountRequest"
        | "declineAccountRequest"
        | "listReports"
        | "settleReport"
        | "removeReported" => Access::Admins,
        _ => return None,
    })
}

fn access_to_reports(operation: &str) -> Option<Access> {
    let writes = matches!(operation, "reportPlayed" | "reportAttendance" | "reportGrade");
    let reads = matches!(operation, "showVideoStatistics" | "downloadVideoStatistics" | "showOwnShare" | "showGrade");
    (writes || reads).then_some(Access::OfVideo)
}

fn access_to_broadcasts(operation: &str) -> Option<Access> {
    matches!(operation, "putSlice" | "showBroadcast" | "editBroadcast" | "endBroadcast").then_some(Access::OfVideo)
}

/// The operations on one collection or one stream.
fn access_in_library(operation: &str) -> Option<Access> {
    Some(match operation {
        "showCollection"
        | "editCollection"
        | "deleteCollection"
        | "pinCollection"
        | "listCollectionVideos"
        | "placeVideos"
        | "removeShortcut"
        | "editLoan"
        | "copyCollection"
        | "showFeed"
        | "downloadCollection"
        | "listCollectionLinks"
        | "createCollectionLink"
        | "deleteCollectionLink"
        | "restoreCollectionLink"
        | "showCollectionStatistics"
        | "downloadCollectionStatistics"
        | "listAttendance"
        | "showOwnProgress"
        | "downloadAttendance"
        | "remind"
        | "listHandInLinks"
        | "showHandInLink"
        | "remindToHandIn"
        | "listMissingHandIns"
        | "createHandInLink"
        | "editHandInLink"
        | "deleteHandInLink"
        | "showStream"
        | "editStream"
        | "deleteStream"
        | "replaceStreamKey"
        | "reopenStream"
        | "listStreamLinks"
        | "createStreamLink"
        | "deleteStreamLink" => Access::OfCollection,
        _ => return None,
    })
}

/// The operations for learning platforms. The tests in `lti` check how far a launch reaches.
fn access_for_platforms(operation: &str) -> Option<Access> {
    Some(match operation {
        "beginLaunch" | "beginLaunchWithForm" | "finishLaunch" | "showToolKeys" | "registerPlatform" => {
            Access::Everybody
        }
        "showLaunch" | "pickVideos" | "reportProgress" => Access::Launches,
        "checkMembers" => Access::OfCollection,
        "listKnowingPlatforms" | "joinPlatform" | "separatePlatform" => Access::Oneself,
        "showTool"
        | "listPlatforms"
        | "connectPlatform"
        | "showPlatform"
        | "editPlatform"
        | "removePlatform"
        | "createRegistrationLink"
        | "listRefusals" => Access::Admins,
        _ => return None,
    })
}
