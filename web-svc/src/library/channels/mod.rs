//! Channels: the public names under which people publish.
//!
//! Videos and collections name their owner, not the channel. So a new name or handle is one commit, and a channel that is
//! removed or hidden leaves no trace in them.

mod earlier_work;
pub(crate) mod following;
mod pictures;
pub(crate) mod routes;

use triton_accounts::{Identity, NotedChange, list_viewer};
use triton_api::{
    ProblemCode, ProblemType, RecordKind, Refusal, UserId,
    rest::{
        account::NAME_CHARS_MAX,
        activity::ActivityKind,
        channel::{Channel, ChannelDetails, ChannelName, HANDLES_MAX},
        feature::Feature,
        video::DESCRIPTION_CHARS_MAX,
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::StoreError,
};
use triton_records::{ChannelRecord, Follow, Handle, HandleRecord, RecordKey, Title};

use crate::library::{Library, site};

/// The channel of a person, unless channels are off or the account is disabled.
pub(crate) async fn of_owner(app: &Library, owner: Option<UserId>) -> Result<Option<ChannelRecord>, StoreError> {
    let Some(owner) = owner else { return Ok(None) };
    let Some(channel) = app.store.channel(owner).await? else { return Ok(None) };
    let is_active = app.accounts.user(owner).await?.is_some_and(|user| !user.disabled);
    Ok((is_active && site::read(&app.store).await?.allow_channels).then_some(channel.value))
}

/// Like [`of_owner`], as videos and collections show it.
pub(crate) async fn name_of(app: &Library, owner: Option<UserId>) -> Result<Option<ChannelName>, StoreError> {
    Ok(of_owner(app, owner).await?.map(|channel| channel.view()))
}

/// The name that visitors may read beside something that is in the channel of `channel_owner`. It is that of the person's channel
/// only there, so that nobody learns that two names belong together. Elsewhere, it is the display name that was chosen for them.
pub(crate) async fn public_name(
    app: &Library,
    person: Option<UserId>,
    channel_owner: Option<UserId>,
) -> Result<Option<String>, StoreError> {
    if let Some(channel) = of_owner(app, person.filter(|_| person == channel_owner)).await? {
        return Ok(Some(channel.name));
    }
    let Some(person) = person else { return Ok(None) };
    Ok(app.accounts.user(person).await?.and_then(|user| user.chosen_name()))
}

/// The channel that has this handle, or has had it.
pub(crate) async fn with_handle(app: &Library, text: &str) -> Result<Option<ChannelRecord>, StoreError> {
    let Ok(handle) = text.parse() else { return Ok(None) };
    let owner = app.store.get::<HandleRecord>(&RecordKey::handle(&handle)).await?.map(|reserved| reserved.value.owner);
    Ok(of_owner(app, owner).await?.filter(|channel| channel.answers_to(&handle)))
}

/// Converts a channel to its API type. `follows` are those of the caller.
pub(crate) async fn view(
    app: &Library,
    caller: &Identity,
    channel: &ChannelRecord,
    follows: &[Follow],
) -> Result<Channel, StoreError> {
    let name = channel.view();
    let is_in_charge = caller.is_admin() || caller.user_id() == Some(channel.owner);
    Ok(Channel {
        feed: name.feed_path(),
        name,
        about: channel.about.clone(),
        video_count: app.store.count_in_channel(channel.owner, &list_viewer(caller, false)).await?,
        followed: follows.iter().any(|follow| follow.channel == channel.owner),
        owner_id: is_in_charge.then_some(channel.owner),
        needs_review: caller.user_id() == Some(channel.owner) && earlier_work::needs_review(app, channel).await?,
        upcoming: Vec::new(),
        created_at: channel.created_at,
    })
}

/// Creates or changes the channel of `owner`, who is the caller.
async fn save(
    app: &Library,
    caller: &Identity,
    owner: UserId,
    details: &ChannelDetails,
) -> Result<ChannelRecord, ApiError> {
    app.membership.require(Feature::Channels)?;
    let handle: Handle = details.handle.parse().map_err(Refusal::invalid)?;
    let name = checked_name(&details.name)?;
    if Title::check_description(&details.about).is_err() {
        let detail = format!("`about` can have at most {DESCRIPTION_CHARS_MAX} characters.");
        return Err(ApiError::new(ProblemType::Unprocessable, detail));
    }
    let created_at = app.store.channel(owner).await?.map(|channel| channel.value.created_at);
    let shows_earlier_work = details.earlier_work.or(created_at.is_none().then_some(false));
    if shows_earlier_work == Some(false) {
        // A request that is refused for its handle must change nothing.
        with_reservation(app, Change::new(), owner, &handle).await?;
        earlier_work::take_out(app, owner, created_at.unwrap_or_else(|| app.now())).await?;
    }
    let channel = decide(&*app.journal, || async {
        let stored = app.store.channel(owner).await?;
        let expect = Expect::unchanged(stored.as_ref());
        let mut channel = stored.map_or_else(|| ChannelRecord::new(owner, handle.clone(), app.now()), |one| one.value);
        channel.set_handle(handle.clone());
        channel.name.clone_from(&name);
        channel.about.clone_from(&details.about);
        channel.is_reviewed |= shows_earlier_work.is_some();
        let change = while_active(app, owner).await?.put(RecordKey::channel(owner), expect, &channel)?;
        Ok::<_, ApiError>((channel, Some(with_reservation(app, change, owner, &handle).await?)))
    })
    .await?;
    note(app, caller, "channel-saved", owner).await;
    Ok(channel)
}

/// Removes a channel with its picture. Its videos and collections stay, and so do the reservations of its handles.
async fn remove(app: &Library, caller: &Identity, owner: UserId) -> Result<(), ApiError> {
    let keys = app.store.records_of(RecordKind::Channel, owner).await?;
    if !keys.is_empty() {
        let change = Change::new().delete(RecordKey::channel(owner), Expect::Anything);
        app.journal.commit(change.delete(RecordKey::channel_picture(owner), Expect::Anything)).await?;
        note(app, caller, "channel-removed", owner).await;
    }
    Ok(())
}

/// Refuses to put something into the channel of anybody but the caller. `owner` is its owner after the change.
pub(crate) fn check_choice(caller: &Identity, in_channel: Option<bool>, owner: Option<UserId>) -> Result<(), ApiError> {
    if in_channel == Some(true) && (owner.is_none() || owner != caller.user_id()) {
        return Err(caller.refusal("Only the owner can put this into their channel."));
    }
    Ok(())
}

fn checked_name(text: &str) -> Result<String, ApiError> {
    let name = Title::parse(text).ok().map(Title::into_string).filter(|name| name.chars().count() <= NAME_CHARS_MAX);
    let detail = format!("The name must have 1 to {NAME_CHARS_MAX} characters.");
    name.ok_or_else(|| ApiError::new(ProblemType::Unprocessable, detail))
}

/// Begins a change that fails if the person is disabled meanwhile. Otherwise, a channel could outlive a removed person.
async fn while_active(app: &Library, owner: UserId) -> Result<Change, ApiError> {
    let key = RecordKey::user(owner);
    let user = app.store.get::<serde_json::Value>(&key).await?.filter(|user| user.value["disabled"] != true);
    let user = user.ok_or_else(|| ApiError::new(ProblemType::Forbidden, "Your account is disabled."))?;
    Ok(Change::new().require(key, Expect::At(user.revision)))
}

async fn with_reservation(app: &Library, change: Change, owner: UserId, handle: &Handle) -> Result<Change, ApiError> {
    let key = RecordKey::handle(handle);
    if let Some(reserved) = app.store.get::<HandleRecord>(&key).await? {
        if reserved.value.owner == owner {
            return Ok(change);
        }
        let detail = format!("Somebody else has the handle @{handle}, or has had it. Choose another one.");
        return Err(ApiError::new(ProblemType::Conflict, detail).with_code(ProblemCode::HandleTaken));
    }
    if app.store.records_naming(RecordKind::Handle, owner, None, u32::MAX).await?.len() >= HANDLES_MAX {
        let detail = format!("You have had {HANDLES_MAX} handles, and each stays reserved. Choose one of them.");
        return Err(ApiError::new(ProblemType::Conflict, detail).with_code(ProblemCode::TooManyHandles));
    }
    Ok(change.put(key, Expect::Absent, &HandleRecord { v: 1, owner })?)
}

async fn note(app: &Library, caller: &Identity, event: &'static str, owner: UserId) {
    let noted = NotedChange { kind: ActivityKind::PersonChanged, person: Some(owner), ..NotedChange::of_access(event) };
    app.accounts.note(caller, vec![noted]).await;
}

fn no_channel() -> ApiError {
    ApiError::not_found("There is no such channel.")
}
