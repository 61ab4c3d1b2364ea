//! The codes that tell apart problems of the same type. A code is never renamed or removed.

const ANY_ROUTE: &str = "";

macro_rules! codes {
    ($(#[doc = $meaning:literal] $variant:ident = $name:literal in $routes:expr;)+) => {
        /// The exact cause of a problem. Each code lists the routes below `/api/v1/` that may answer with it.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum ProblemCode {
            $(#[doc = $meaning] $variant,)+
        }

        impl ProblemCode {
            /// Every code.
            pub const ALL: &[Self] = &[$(Self::$variant),+];
            /// The name, the meaning and the routes of each code.
            const ROWS: &[(&str, &str, &str)] = &[$(($name, $meaning, $routes)),+];
        }
    };
}

codes! {
    /// The session ended, or the caller lost a right, while the request was running.
    AccessChanged = "access-changed" in ANY_ROUTE;
    /// A page of another website caused the request.
    CrossSiteRequest = "cross-site-request" in ANY_ROUTE;
    /// A process of the installation is too old for this. Finish the upgrade.
    OlderService = "older-service" in ANY_ROUTE;
    /// The site is closed after a restore, until an administrator opens it.
    SiteClosed = "site-closed" in ANY_ROUTE;
    /// The signature is too old, or the clocks differ.
    SignatureExpired = "signature-expired" in ANY_ROUTE;
    /// The request needs the cluster secret.
    SignatureMissing = "signature-missing" in ANY_ROUTE;
    /// The request is signed with another secret.
    SignatureWrong = "signature-wrong" in ANY_ROUTE;
    /// The API token is wrong, has expired or was revoked.
    WrongToken = "wrong-token" in ANY_ROUTE;
    /// The password is wrong, or the user name is unknown.
    WrongPassword = "wrong-password" in "POST session, PATCH users/{id}, POST users/{id}/second-factor, \
        DELETE users/{id}/second-factor, POST links/{token}, POST collection-links/{token}, \
        POST stream-links/{token}";
    /// There were too many wrong passwords.
    TooManyPasswords = "too-many-passwords" in "POST session, PATCH users/{id}, POST users/{id}/second-factor, \
        DELETE users/{id}/second-factor, POST links/{token}, POST collection-links/{token}, \
        POST stream-links/{token}";
    /// People can sign in only at the address with HTTPS.
    TlsRequired = "tls-required" in "POST session, POST setup, POST invitations/{token}, \
        POST password-links/{token}";
    /// Somebody has this user name.
    NameTaken = "name-taken" in "POST users, POST setup, POST invitations/{token}";
    /// The site would be left without an administrator.
    LastAdministrator = "last-administrator" in "PATCH users, PATCH users/{id}, DELETE users/{id}, \
        POST users/{id}/removal, POST year-end, POST year-end/continuation";
    /// The form has no field `file` with the video.
    MissingFile = "missing-file" in "POST videos, PUT videos/{id}/file";
    /// The space of the owner, or of the hand-in link, is too small.
    OverQuota = "over-quota" in "POST videos, PUT videos/{id}/file, POST uploads, PATCH uploads/{id}, \
        POST broadcasts, PATCH videos, PATCH videos/{id}, POST videos/{id}/former-files/{file}/restore, \
        PATCH users/{id}/belongings, POST year-end, POST year-end/continuation, DELETE uploads/{id}, \
        POST users/{id}/platforms";
    /// Too many of the caller's videos wait for processing.
    QueueFull = "queue-full" in "POST videos, PUT videos/{id}/file, POST uploads, POST videos/{id}/retry, \
        PUT videos/{id}/cuts, PUT videos/{id}/sound";
    /// The times belong to another file, or to an unknown version of the video.
    OutdatedTimes = "outdated-times" in "PATCH videos/{id}, PUT videos/{id}/cuts, PUT videos/{id}/poster, \
        POST videos/{id}/comments, PUT videos/{id}/captions/{language}, POST videos/{id}/captions/{language}, \
        PUT videos/{id}/descriptions/{language}, GET videos/{id}/uncut/{file}";
    /// An administrator has taken the video down. Only administrators can restore it.
    TakenDown = "taken-down" in "POST videos/{id}/restore";
    /// The link works again when the pending edit of its video is ready.
    VideoBeingEdited = "video-being-edited" in "POST links/{token}";
    /// Everybody can watch without a link, so its password would protect nothing.
    OpenToAll = "open-to-all" in "POST videos/{id}/links, POST collections/{id}/links, POST streams/{id}/links";
    /// The download needs a rendition that is still being encoded.
    BeingEncoded = "being-encoded" in "GET videos/{id}/download, GET videos/{id}/podcast/{file}, GET download, \
        GET collections/{id}/download, GET users/{id}/export";
    /// The collection has its maximum number of videos.
    CollectionFull = "collection-full" in "POST videos, POST uploads, POST broadcasts, PATCH videos, \
        PATCH videos/{id}, POST collections/{id}/videos, POST collections/{id}/copy, POST lti/session/picks";
    /// The caller has pinned the maximum number of collections.
    TooManyPins = "too-many-pins" in "PUT collections/{id}/pin";
    /// Another person has this handle, or has had it.
    HandleTaken = "handle-taken" in "PUT users/{id}/channel";
    /// The person has used the maximum number of handles.
    TooManyHandles = "too-many-handles" in "PUT users/{id}/channel";
    /// The caller follows the maximum number of channels.
    TooManyFollows = "too-many-follows" in "PUT channels/{handle}/follow";
    /// The discussion takes no more comments.
    DiscussionClosed = "discussion-closed" in "POST videos/{id}/comments, PATCH videos/{id}/comments/{comment_id}";
    /// The caller writes comments too fast.
    TooManyComments = "too-many-comments" in "POST videos/{id}/comments, PATCH videos/{id}/comments/{comment_id}";
    /// The last reminder is less than a day old.
    RemindedRecently = "reminded-recently" in "POST collections/{id}/reminders, \
        POST collections/{id}/hand-in-links/{link_id}/reminders";
    /// Somebody else is sending to the stream.
    StreamInUse = "stream-in-use" in "POST broadcasts";
    /// The web service receives as many broadcasts as it may.
    TooManyBroadcasts = "too-many-broadcasts" in "POST broadcasts, PUT videos/{id}/slices/{number}";
    /// The address of the webhook is not public, and `--webhook-allow` does not cover it.
    PrivateAddress = "private-address" in "POST webhooks";
}

impl ProblemCode {
    /// The code with this name, if this version knows it.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|code| code.name() == name)
    }

    /// The value of the field `code`.
    pub fn name(self) -> &'static str {
        Self::ROWS[self as usize].0
    }

    /// A sentence for the reference.
    pub fn meaning(self) -> &'static str {
        Self::ROWS[self as usize].1.trim()
    }

    /// The routes with this code, such as `POST /api/v1/videos`. There are none if any route may have it.
    pub fn routes(self) -> Vec<String> {
        let routes = Self::ROWS[self as usize].2.split_terminator(", ");
        routes.map(|route| route.replace(' ', " /api/v1/")).collect()
    }
}
