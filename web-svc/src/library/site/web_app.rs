//! The files with which browsers install the page as an app. There is no service worker, because the page is of no use
//! without its server.

use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::{Value, json};
use triton_api::rest::site::{Site, SiteLogo};
use triton_media::Logo;
use triton_metadata::store::{Store, StoreError};

use super::logo;

const MANIFEST: &str = "manifest.webmanifest";
const ICON: &str = "app-icon.svg";
/// The page's own colours, from `tokens.css`.
const BUILT_IN_ACCENT: &str = "#0a6f77";
const BACKGROUND: &str = "#f1f4f4";

/// The content of the file at `path`, which has no leading slash. `None` if it is not one of these files.
pub(crate) async fn file(store: &Store, path: &str) -> Result<Option<String>, StoreError> {
    Ok(match path {
        MANIFEST => Some(manifest(&super::read(store).await?).to_string()),
        ICON => logo::read(store).await?.as_ref().map(icon),
        _ => None,
    })
}

fn manifest(site: &Site) -> Value {
    let built_in = || [192, 512].map(|side| entry(&format!("/app-icon-{side}.png"), side, "image/png")).to_vec();
    json!({
        "id": "/",
        "name": site.name,
        "short_name": site.name,
        "start_url": "/",
        "display": "standalone",
        "theme_color": site.accent.as_deref().unwrap_or(BUILT_IN_ACCENT),
        "background_color": BACKGROUND,
        "icons": site.logo.as_ref().map_or_else(built_in, entries_of_logo),
    })
}

fn entries_of_logo(SiteLogo { url, width, height }: &SiteLogo) -> Vec<Value> {
    // Browsers update an installed icon only if its address changes.
    let version = url.split_once('?').map_or("", |(_, query)| query);
    let mut entries = vec![entry(&format!("/{ICON}?{version}"), 512, "image/svg+xml")];
    // This one is for browsers that accept no SVG as an icon.
    if width == height {
        entries.push(entry(url, *width, "image/png"));
    }
    entries
}

fn entry(address: &str, side_px: u32, media_type: &str) -> Value {
    json!({"src": address, "sizes": format!("{side_px}x{side_px}"), "type": media_type})
}

/// Chromium needs a square of at least 144 pixels. As SVG, any logo becomes one, and the service decodes no picture.
fn icon(logo: &Logo) -> String {
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"512\" height=\"512\" viewBox=\"0 0 512 512\">\
         <image width=\"512\" height=\"512\" href=\"data:image/png;base64,{}\"/></svg>",
        STANDARD.encode(&logo.png)
    )
}
