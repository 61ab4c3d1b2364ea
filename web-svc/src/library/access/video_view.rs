//! Shows a video to a caller: with addresses that work for them, and only what they may know.

use jiff::Timestamp;
use triton_accounts::{
    Action, Identity, Watchable, finds,
    grant::{self, Reason},
    may, may_collection, reason_to_play,
};
use triton_api::{
    CollectionId,
    rest::{
        collection::VideoHome,
        editing::VideoFiles,
        file_notice::{FileNotice, kind},
        hand_in::HandedIn,
        video::{Video, VideoState},
    },
};
use triton_http::ApiError;
use triton_metadata::store::Stored;
use triton_records::{
    CollectionRecord, LinkRecord, Media, People, VideoCollections, VideoRecord, api_view,
    audience::{Use, guests_download, of_video},
};

use super::{audience, download, loan_view};
use crate::{
    base::http::etag::Tagged,
    library::{
        Library, channels,
        collections::people,
        links::is_open_to_all,
        playback::download_choice::{Right, choices},
        site,
        videos::lifecycle::forecast,
    },
};

/// Converts a video to its API type for a caller who may watch it.
pub(crate) async fn view(app: &Library, caller: &Identity, record: &VideoRecord) -> Result<Video, ApiError> {
    view_through(app, caller, record, &app.store.collections_of(record).await?, None).await
}

/// Like [`view`], for a caller who may have come `through` a collection, and so knows it even if it is unlisted.
pub(crate) async fn view_through(
    app: &Library,
    caller: &Identity,
    record: &VideoRecord,
    collections: &VideoCollections,
    through: Option<CollectionId>,
) -> Result<Video, ApiError> {
    let (home, prefix) = (collections.home.as_ref(), media_prefix(app, caller, record, collections, through).await?);
    let mut video = common_view(app, record, home, &prefix).await?;
    video.ready_in_minutes = Box::pin(forecast::ready_in_minutes(app, record)).await?;
    download::complete(app, caller, record, collections, &mut video).await?;
    video.can_manage = may(caller, Action::Manage, record, home, app.now());
    video.can_own = may(caller, Action::Own, record, home, app.now());
    video.is_own = video.can_own.then(|| !record.access.is_owned_by_other_than(caller.user_id()));
    video.owner = people::owner_name(app, caller, &record.access).await?;
    if video.can_manage {
        let has_attendance = home.into_iter().chain(&collections.borrowers).any(|one| one.attendance_since.is_some());
        video.etag = Some(record.etag());
        video.cuts = record.cuts_view(true);
        video.old_id = record.import.as_ref().and_then(|import| import.old_id.clone());
        video.files = Some(VideoFiles { has_attendance, ..api_view::files(record) });
        video.notices = notices(record, collections, app.now());
        if let Some(broadcast) = &record.broadcast {
            video.live.iter_mut().for_each(|live| live.stream = broadcast.stream);
        }
        video.shared_with = Some(people::names(app, People::of(&record.access)).await?);
        video.speech_is_off = !app.membership.has_speech();
        if let Some(transcription) = &mut video.transcription {
            transcription.speech_is_off = transcription.state.is_open() && video.speech_is_off;
        }
        if record.deleted_at.is_none() {
            video.audience = Some(audience(app, caller, Watchable::Video(record, collections.into())).await?);
        }
        video.hand_in = record.hand_in.as_ref().map(|hand_in| HandedIn {
            from: hand_in.from.clone(),
            was_signed_in: hand_in.sender.is_some(),
            link: Some(hand_in.link),
            assignment: hand_in.assignment.clone(),
            released: hand_in.is_released,
        });
    }
    if let Some(home) = home {
        let is_known = finds(caller, home, app.now())
            || (through == Some(home.id) && may_collection(caller, Action::Watch, home, app.now()));
        video.collection = is_known.then_some(home.id);
        if is_known || video.can_manage {
            let shared_with = if may_collection(caller, Action::Manage, home, app.now()) {
                Some(people::names(app, People::of(&home.access)).await?)
            } else {
                None
            };
            let has_links = video.can_manage.then(|| home.links.iter().any(|link| link.is_live(app.now())));
            let title = is_known.then(|| home.title.clone());
            video.home = Some(VideoHome { title, visibility: home.visibility, shared_with, has_links });
        }
    }
    loan_view::complete(app, caller, record, collections, through, &mut video).await?;
    Ok(video)
}

/// The part of a view that only depends on the `prefix` of its addresses.
async fn common_view(
    app: &Library,
    record: &VideoRecord,
    home: Option<&CollectionRecord>,
    prefix: &str,
) -> Result<Video, ApiError> {
    let mut video = api_view::video(record, app.jobs_of(record).await?.progress, prefix);
    if let Some(playback) = &mut video.playback {
        playback.media_url = app.media_url.as_ref().map(ToString::to_string);
    }
    video.published_at = Some(record.published_at(home));
    video.channel = channels::name_of(app, record.channel_owner()).await?;
    if site::read(&app.store).await?.show_views {
        video.views = Some(app.store.views_of(record.id).await?);
    }
    Ok(video)
}

/// The facts that the managers of a video should know.
fn notices(record: &VideoRecord, collections: &VideoCollections, now: Timestamp) -> Vec<FileNotice> {
    let mut notices = record.published.as_ref().map_or_default(|published| published.notices.clone());
    // After a failure, the former notices offer the choice again.
    let awaits_sound = record.has_pending_sound() && record.state != VideoState::Failed;
    if awaits_sound {
        notices.retain(|notice| notice.kind != kind::SOUND_AS_RECORDED && !kind::MENDED_SOUND.contains(&&*notice.kind));
    }
    let mut add = |kind: &str, message: &str| notices.push(FileNotice::new(kind, message));
    if awaits_sound {
        add(kind::SOUND_PENDING, "The video is being processed with the other sound. Viewers get it when it is ready.");
    }
    if record.has_lost_file(&record.original) {
        add(kind::LOST_ORIGINAL, Media::LOST_ORIGINAL);
    } else if record.has_lasting_loss() {
        add(
            kind::LOST_ADDITION,
            "The storage has lost captions, the preview image or the new file. Upload them again.",
        );
    }
    if record.needs_review {
        let message = "This video was recovered, and viewers cannot watch it yet. Check its file, cuts, captions, chapters and \
                       preview image. Then release it.";
        add(kind::RECOVERED, message);
    }
    let lets_viewers_wait = record.lets_viewers_wait(collections.into(), now);
    let is_restricted = record.only_viewers().is_some_and(|former| !former.keepers(Use::Watch).are_everybody(now));
    if record.has_missed_file() {
        let message = "The new file has not arrived, and people who have got access since its upload began still wait for it. \
                       Upload it again, or discard it to show them the present file.";
        add(kind::MISSED_FILE, message);
    } else if (is_restricted || lets_viewers_wait) && record.state == VideoState::Failed {
        let message = "People who have got access since you edited this video cannot watch it. Try the edit again, or discard \
                       it to show them the former version.";
        add(kind::FAILED_EDIT, message);
    } else if lets_viewers_wait {
        let message =
            "People who have got access since you edited this video can watch it when the new version is ready.";
        add(kind::WAITING, message);
    }
    let mut links = record.links.iter().chain(collections.home.iter().flat_map(|home| &home.links));
    let has_password = links.any(|link| link.is_live(now) && link.password_hash.is_some());
    if has_password && is_open_to_all(of_video(record, collections.into()), now) {
        let message = "A guest link has a password, but everybody can watch this video without it. Make the video and its \
                       collections private, or end the link.";
        add(kind::PASSWORD_BYPASSED, message);
    }
    let end = record.broadcast.as_ref().and_then(|broadcast| broadcast.end);
    if let Some((reason, _)) = end.filter(|(reason, _)| reason.is_unwanted()) {
        add(kind::STOPPED, reason.message());
    }
    notices
}

/// Converts a video to its API type for somebody who has opened a link of the video or of one of its collections.
pub(crate) async fn view_with_link(app: &Library, record: &VideoRecord, link: &LinkRecord) -> Result<Video, ApiError> {
    let now = app.now();
    let grant = app.accounts.grants().await?.issue(record.id, Reason::Link(link.id), now, link.expires_at);
    let home = app.store.home_of(record).await?;
    let mut video = common_view(app, record, home.as_ref(), &format!("{}{grant}", grant::PREFIX)).await?;
    if guests_download(record, home.as_ref(), link.id, now) {
        video.download_choices = choices(record, Right::Viewer);
    }
    video.download.take_if(|_| video.download_choices.is_empty());
    Ok(video)
}

/// The beginning of the addresses of a video's media. Those of a restricted video contain a grant, which ends with the
/// caller's reason for watching. An edit can take the right from its own caller, who then gets no grant.
pub(crate) async fn media_prefix(
    app: &Library,
    caller: &Identity,
    record: &VideoRecord,
    collections: &VideoCollections,
    through: Option<CollectionId>,
) -> Result<String, ApiError> {
    let Some((reason, ends_at)) = reason_to_play(caller, record, collections, through, app.now()) else {
        return Ok(String::new());
    };
    let grant =
        app.accounts.grants().await?.issue(record.id, app.accounts.grant_for(caller, reason), app.now(), ends_at);
    Ok(format!("{}{grant}", grant::PREFIX))
}

pub(crate) async fn tagged(app: &Library, caller: &Identity, video: &Stored<VideoRecord>) -> Result<Tagged, ApiError> {
    Ok(Tagged::new(view(app, caller, &video.value).await?, &video.value))
}
