//! Connects, changes and removes platforms.

use triton_accounts::{AuditDetail, Identity, NotedChange, launches::PlatformRecord};
use triton_api::{
    PlatformId, ProblemType,
    rest::{
        feature::Feature,
        lti::{NewPlatform, PLATFORMS_MAX, PlatformPatch},
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, JournalError, decide},
    store::Stored,
};
use triton_records::{CourseRecord, RecordKey};

use super::tool_key::ToolKey;
use crate::teaching::Teaching;

pub(crate) async fn find(app: &Teaching, id: PlatformId) -> Result<Stored<PlatformRecord>, ApiError> {
    app.accounts.platform(id).await?.ok_or_else(|| ApiError::not_found(format!("There is no platform {id}.")))
}

/// Checks that a further platform can be connected.
pub(super) async fn prepare(app: &Teaching) -> Result<(), ApiError> {
    if !app.accounts.is_protected().await? {
        return Err(conflict(
            "Launches create accounts, so create the first administrator before you connect a platform.",
        ));
    }
    app.membership.require(Feature::Lti)?;
    if app.accounts.platforms().await?.len() >= PLATFORMS_MAX {
        return Err(conflict(format!("There are {PLATFORMS_MAX} platforms, which is the maximum. Remove one first.")));
    }
    ToolKey::of(app).await.map(drop)
}

/// Commits a new platform together with `change`.
pub(crate) async fn connect(
    app: &Teaching,
    caller: &Identity,
    new: NewPlatform,
    change: Change,
) -> Result<PlatformRecord, ApiError> {
    let platform = PlatformRecord::new(new, app.now())?;
    prepare(app).await?;
    let key = RecordKey::platform(platform.id);
    match app.journal.commit(change.put(key, Expect::Absent, &platform)?).await {
        Err(JournalError::Conflict { .. }) if app.accounts.platform(platform.id).await?.is_some() => {
            return Err(conflict("A platform with this issuer and client id is connected already. Change that one."));
        }
        committed => committed?,
    };
    note(app, caller, "platform-connected", &platform).await;
    Ok(platform)
}

/// Like [`connect`], but a connected platform may register again, as Moodle does for "Update". It keeps its settings.
///
/// Its addresses must be the same. Otherwise, anybody with a registration link could replace its keys.
pub(super) async fn connect_or_renew(
    app: &Teaching,
    caller: &Identity,
    new: NewPlatform,
    change: Change,
) -> Result<PlatformRecord, ApiError> {
    let offered = PlatformRecord::new(new.clone(), app.now())?;
    let Some(Stored { value: known, revision }) = app.accounts.platform(offered.id).await? else {
        return connect(app, caller, new, change).await;
    };
    if [&known.auth_url, &known.token_url, &known.jwks_url]
        != [&offered.auth_url, &offered.token_url, &offered.jwks_url]
    {
        return Err(conflict("This platform is connected already, with other addresses. Change them there."));
    }
    let mut deployments = known.deployment_ids.clone();
    deployments.extend(offered.deployment_ids.into_iter().filter(|id| !known.deployment_ids.contains(id)));
    let platform = known.patched(PlatformPatch { deployment_ids: Some(deployments), ..PlatformPatch::default() })?;
    app.journal.commit(change.put(RecordKey::platform(platform.id), Expect::At(revision), &platform)?).await?;
    note(app, caller, "platform-changed", &platform).await;
    Ok(platform)
}

pub(crate) async fn edit(
    app: &Teaching,
    caller: &Identity,
    id: PlatformId,
    patch: &PlatformPatch,
) -> Result<PlatformRecord, ApiError> {
    let platform = decide(&*app.journal, || async {
        let Stored { value, revision } = find(app, id).await?;
        let platform = value.patched(patch.clone())?;
        let change = Change::new().put(RecordKey::platform(id), Expect::At(revision), &platform)?;
        Ok::<_, ApiError>((platform, Some(change)))
    })
    .await?;
    note(app, caller, "platform-changed", &platform).await;
    Ok(platform)
}

/// The collections of its courses stay, without their members. The platform goes last, so that a failed request can be
/// repeated. The second pass concerns the courses that were launched meanwhile.
pub(crate) async fn remove(app: &Teaching, caller: &Identity, id: PlatformId) -> Result<(), ApiError> {
    let platform = find(app, id).await?.value;
    end_courses(app, id).await?;
    app.journal.commit(Change::new().delete(RecordKey::platform(id), Expect::Anything)).await?;
    note(app, caller, "platform-removed", &platform).await;
    end_courses(app, id).await
}

async fn end_courses(app: &Teaching, id: PlatformId) -> Result<(), ApiError> {
    for (_, course) in app.store.list::<CourseRecord>(&RecordKey::courses_prefix(id), u32::MAX).await? {
        app.accounts.end_course(course.value.collection).await?;
    }
    Ok(())
}

async fn note(app: &Teaching, caller: &Identity, event: &'static str, platform: &PlatformRecord) {
    let detail = Some(AuditDetail::new(&platform.name));
    app.accounts.note(caller, vec![NotedChange { detail, ..NotedChange::of_access(event) }]).await;
}

fn conflict(detail: impl Into<String>) -> ApiError {
    ApiError::new(ProblemType::Conflict, detail)
}
