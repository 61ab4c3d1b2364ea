//! The record of the site's settings, and the rules for their values.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use thiserror::Error;
use triton_accounts::demanded_roles;
use triton_api::{
    UnknownFields,
    rest::{
        account::NAME_CHARS_MAX,
        site::{DEFAULT_NAME, DESCRIPTION_CHARS_MAX, LEGAL_URL_BYTES_MAX, Site, SiteLogo, SitePatch, route},
        video::Visibility,
    },
};
use triton_media::Logo;
use url::Url;

use super::logo::version_of;

/// The reasons why a setting is refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub(super) enum InvalidSetting {
    #[error("The name must have 1 to {NAME_CHARS_MAX} characters, all on one line.")]
    Name,
    #[error("The colour must have the form #rrggbb, such as #0a6f77.")]
    Accent,
    #[error(
        "The link must be a web address that begins with http:// or https://, without a user name, and with at most \
         {LEGAL_URL_BYTES_MAX} bytes."
    )]
    LegalUrl,
    #[error("The description can have at most {DESCRIPTION_CHARS_MAX} characters.")]
    Description,
}

/// The stored settings. An import or a newer version can write any value, so the fields have no types, and
/// [`Self::view`] checks each of them again. A bad value affects only its own setting.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct SettingsRecord {
    /// The version of this shape.
    v: Value,
    name: Value,
    accent: Value,
    /// The version and the size of the logo, so that pages do not have to read the picture.
    logo: Value,
    legal_url: Value,
    default_visibility: Value,
    /// `triton_accounts` reads this field, too.
    #[serde(skip_serializing_if = "Value::is_null")]
    second_factor_roles: Value,
    #[serde(skip_serializing_if = "Value::is_null")]
    description: Value,
    /// The text has a record of its own, because every page contains the settings.
    #[serde(skip_serializing_if = "Value::is_null")]
    has_about: Value,
    #[serde(skip_serializing_if = "Value::is_null")]
    allow_channels: Value,
    #[serde(skip_serializing_if = "Value::is_null")]
    allow_indexing: Value,
    #[serde(skip_serializing_if = "Value::is_null")]
    show_views: Value,
    #[serde(skip_serializing_if = "Value::is_null")]
    hide_name: Value,
    #[serde(skip_serializing_if = "Value::is_null")]
    allow_public_comments: Value,
    /// `triton_accounts` reads this field, too.
    #[serde(skip_serializing_if = "Value::is_null")]
    allow_account_requests: Value,
    #[serde(skip_serializing_if = "Value::is_null")]
    allow_likes: Value,
    #[serde(skip_serializing_if = "Value::is_null")]
    allow_reports: Value,
    #[serde(flatten)]
    rest: UnknownFields,
}

#[derive(Deserialize)]
struct LogoSummary {
    version: String,
    width: u32,
    height: u32,
}

impl SettingsRecord {
    pub(super) fn new() -> Self {
        Self { v: 1.into(), ..Self::default() }
    }

    /// Converts the record to the API type. Invalid values count as absent.
    pub(super) fn view(&self) -> Site {
        // An audience that this version does not know must not publish a video.
        let default_visibility = Option::deserialize(&self.default_visibility).unwrap_or(Some(Visibility::Private));
        let logo = LogoSummary::deserialize(&self.logo).ok().filter(|logo| is_hex(&logo.version, 1..=64));
        Site {
            name: self.name.as_str().and_then(|text| name(text).ok()).unwrap_or_else(|| DEFAULT_NAME.to_owned()),
            accent: self.accent.as_str().and_then(|text| accent(text).ok()),
            logo: logo.map(|LogoSummary { version, width, height }| SiteLogo {
                url: format!("{}?v={version}", route::LOGO),
                width,
                height,
            }),
            legal_url: self.legal_url.as_str().and_then(|text| legal_url(text).ok()),
            default_visibility,
            second_factor_roles: demanded_roles(&self.second_factor_roles),
            description: self.description.as_str().and_then(|text| description(text).ok()).flatten(),
            has_about: self.has_about == true,
            allow_channels: self.allow_channels.is_null() || self.allow_channels == true,
            allow_indexing: self.allow_indexing.is_null() || self.allow_indexing == true,
            show_views: self.show_views == true,
            hide_name: self.hide_name == true,
            allow_public_comments: self.allow_public_comments == true,
            allow_account_requests: self.allow_account_requests == true,
            allow_likes: self.allow_likes == true,
            allow_reports: self.allow_reports == true,
        }
    }

    pub(super) fn apply(&mut self, patch: &SitePatch) -> Result<(), InvalidSetting> {
        if let Some(text) = &patch.name {
            self.name = text.as_deref().map(name).transpose()?.into();
        }
        if let Some(text) = &patch.accent {
            self.accent = text.as_deref().map(accent).transpose()?.into();
        }
        if let Some(text) = &patch.legal_url {
            self.legal_url = text.as_deref().map(legal_url).transpose()?.into();
        }
        if let Some(visibility) = patch.default_visibility {
            self.default_visibility = json!(visibility);
        }
        if let Some(roles) = &patch.second_factor_roles {
            self.second_factor_roles = json!(demanded_roles(&json!(roles)));
        }
        if let Some(text) = &patch.description {
            self.description = text.as_deref().map(description).transpose()?.flatten().into();
        }
        if let Some(text) = &patch.about {
            self.has_about = text.as_deref().is_some_and(|text| !text.trim().is_empty()).into();
        }
        for (stored, chosen) in [
            (&mut self.allow_channels, patch.allow_channels),
            (&mut self.allow_indexing, patch.allow_indexing),
            (&mut self.show_views, patch.show_views),
            (&mut self.hide_name, patch.hide_name),
            (&mut self.allow_public_comments, patch.allow_public_comments),
            (&mut self.allow_account_requests, patch.allow_account_requests),
            (&mut self.allow_likes, patch.allow_likes),
            (&mut self.allow_reports, patch.allow_reports),
        ] {
            if let Some(is_on) = chosen {
                *stored = is_on.into();
            }
        }
        Ok(())
    }

    pub(super) fn set_logo(&mut self, logo: Option<&Logo>) {
        let summary =
            |logo: &Logo| json!({"version": version_of(&logo.png), "width": logo.width, "height": logo.height});
        self.logo = logo.map(summary).into();
    }
}

fn name(text: &str) -> Result<String, InvalidSetting> {
    let is_short_line = text.chars().count() <= NAME_CHARS_MAX && !text.chars().any(char::is_control);
    let name = text.trim();
    (is_short_line && !name.is_empty()).then(|| name.to_owned()).ok_or(InvalidSetting::Name)
}

/// Returns the text on one line, or `None` if it is empty.
fn description(text: &str) -> Result<Option<String>, InvalidSetting> {
    let words =
        text.split(|letter: char| letter.is_whitespace() || letter.is_control()).filter(|word| !word.is_empty());
    let line = words.collect::<Vec<_>>().join(" ");
    if line.chars().count() > DESCRIPTION_CHARS_MAX {
        return Err(InvalidSetting::Description);
    }
    Ok(Some(line).filter(|line| !line.is_empty()))
}

fn accent(text: &str) -> Result<String, InvalidSetting> {
    let is_colour = text.strip_prefix('#').is_some_and(|digits| is_hex(digits, 6..=6));
    is_colour.then(|| text.to_ascii_lowercase()).ok_or(InvalidSetting::Accent)
}

/// Returns the address in the form that browsers use.
fn legal_url(text: &str) -> Result<String, InvalidSetting> {
    let is_web = |scheme: &str| ["http", "https"].iter().any(|known| scheme.eq_ignore_ascii_case(known));
    let has_scheme = text.split_once("://").is_some_and(|(scheme, _)| is_web(scheme));
    // Everybody can read the link, so it must not contain a password.
    let is_public = |url: &Url| url.username().is_empty() && url.password().is_none();
    let url = Url::parse(text).ok().filter(|url| has_scheme && is_public(url)).map(String::from);
    url.filter(|url| url.len().max(text.len()) <= LEGAL_URL_BYTES_MAX).ok_or(InvalidSetting::LegalUrl)
}

fn is_hex(text: &str, len: std::ops::RangeInclusive<usize>) -> bool {
    len.contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}
