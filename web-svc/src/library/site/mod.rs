//! The settings of the site. They, the logo and the front page are records, so backups and exports need no blob for them.
//!
//! They can come from an import, so they are checked again when they are read.

pub(crate) mod front_page;
pub(crate) mod logo;
pub mod public;
pub mod routes;
mod settings_record;
pub(crate) mod web_app;

use triton_api::{
    ProblemType,
    rest::{
        feature::Feature,
        site::{Site, SitePatch},
        video::Visibility,
    },
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::{Store, StoreError},
};
use triton_records::RecordKey;

use self::settings_record::{InvalidSetting, SettingsRecord};
use crate::library::Library;

/// Returns the file of the web page that has this path.
pub type PageFiles = fn(&str) -> Option<rust_embed::EmbeddedFile>;

/// The settings after a change.
pub(crate) struct Changed {
    pub(crate) site: Site,
    /// The names of the settings that have another value now.
    pub(crate) settings: Vec<&'static str>,
}

/// The current settings. All their values are valid.
pub(crate) async fn read(store: &Store) -> Result<Site, StoreError> {
    Ok(stored(store).await?.0.view())
}

/// The audience of a new upload that names none.
pub(crate) async fn default_visibility(store: &Store) -> Result<Visibility, StoreError> {
    Ok(read(store).await?.default_visibility.unwrap_or_default())
}

/// Changes all settings that the patch names, or none of them.
pub(crate) async fn edit(app: &Library, patch: &SitePatch) -> Result<Changed, ApiError> {
    if patch.default_visibility.flatten().is_some_and(|visibility| visibility != Visibility::Public) {
        app.membership.require(Feature::DefaultAudience)?;
    }
    if patch.second_factor_roles.iter().flatten().any(|roles| !roles.is_empty()) {
        app.membership.require(Feature::SecondFactor)?;
    }
    let taking_part =
        [patch.allow_public_comments, patch.allow_account_requests, patch.allow_likes, patch.allow_reports];
    if taking_part.contains(&Some(Some(true))) {
        app.membership.require(Feature::TakingPart)?;
    }
    decide(&*app.journal, || async {
        let (front_page_settings, others) = front_page::with_patch(&app.store, patch).await?;
        let (mut changed, change) = rewritten(app, |record| Ok(record.apply(patch)?), others).await?;
        changed.settings.extend(front_page_settings);
        Ok((changed, change))
    })
    .await
}

/// Rewrites the record of the settings, and commits `others` with it.
async fn update(
    app: &Library,
    apply: impl Fn(&mut SettingsRecord) -> Result<(), ApiError>,
    others: Change,
) -> Result<Changed, ApiError> {
    decide(&*app.journal, || rewritten(app, &apply, others.clone())).await
}

async fn rewritten(
    app: &Library,
    apply: impl Fn(&mut SettingsRecord) -> Result<(), ApiError>,
    others: Change,
) -> Result<(Changed, Option<Change>), ApiError> {
    let (mut record, expect) = stored(&app.store).await?;
    let before = record.view();
    apply(&mut record)?;
    let change = others.put(RecordKey::site_settings(), expect, &record)?;
    let site = record.view();
    Ok((Changed { settings: differences(&before, &site), site }, Some(change)))
}

async fn stored(store: &Store) -> Result<(SettingsRecord, Expect), StoreError> {
    Ok(match store.get_often(&RecordKey::site_settings()).await? {
        Some(stored) => (stored.value, Expect::At(stored.revision)),
        None => (SettingsRecord::new(), Expect::Absent),
    })
}

fn differences(before: &Site, after: &Site) -> Vec<&'static str> {
    let settings = [
        ("name", before.name != after.name),
        ("logo", before.logo != after.logo),
        ("accent", before.accent != after.accent),
        ("legal_url", before.legal_url != after.legal_url),
        ("default_visibility", before.default_visibility != after.default_visibility),
        ("second_factor_roles", before.second_factor_roles != after.second_factor_roles),
        ("description", before.description != after.description),
        ("allow_channels", before.allow_channels != after.allow_channels),
        ("allow_indexing", before.allow_indexing != after.allow_indexing),
        ("show_views", before.show_views != after.show_views),
        ("hide_name", before.hide_name != after.hide_name),
        ("allow_public_comments", before.allow_public_comments != after.allow_public_comments),
        ("allow_account_requests", before.allow_account_requests != after.allow_account_requests),
        ("allow_likes", before.allow_likes != after.allow_likes),
        ("allow_reports", before.allow_reports != after.allow_reports),
    ];
    settings.into_iter().filter_map(|(name, differs)| differs.then_some(name)).collect()
}

impl From<InvalidSetting> for ApiError {
    fn from(error: InvalidSetting) -> Self {
        Self::new(ProblemType::Unprocessable, error.to_string())
    }
}
