//! The flags and words for the audience of videos and collections.

use clap::Args;
use triton_api::rest::video::{Audience, SharedWith, Viewers, Visibility};

use super::video_command::VisibilityName;

/// Marks a group in a list of names. No user name has a colon.
const GROUP: &str = "group:";

#[derive(Debug, Args)]
pub(crate) struct AudienceFlags {
    /// The people who can watch
    #[arg(long, value_enum)]
    visibility: Option<VisibilityName>,
    /// A user name or `group:NAME` that can watch while it is private. Repeat it for more. Replaces the earlier list
    #[arg(long, value_name = "NAME")]
    share_with: Vec<String>,
    /// Empty the list of people and groups who can watch
    #[arg(long, conflicts_with = "share_with")]
    unshare: bool,
}

impl AudienceFlags {
    pub(crate) fn visibility(&self) -> Option<Visibility> {
        self.visibility.map(Visibility::from)
    }

    pub(crate) fn shared_with(&self) -> Option<SharedWith> {
        people(&self.share_with, self.unshare)
    }
}

/// The list that these flags ask for. `None` leaves it unchanged.
pub(crate) fn people(names: &[String], is_emptied: bool) -> Option<SharedWith> {
    let users = names.iter().filter(|name| !name.starts_with(GROUP)).cloned().collect();
    let groups = names.iter().filter_map(|name| name.strip_prefix(GROUP)).map(str::to_owned).collect();
    (is_emptied || !names.is_empty()).then_some(SharedWith { users, groups })
}

/// A list in the form of the flags.
pub(crate) fn names(people: Option<&SharedWith>) -> String {
    let Some(SharedWith { users, groups }) = people else { return String::new() };
    let groups = groups.iter().map(|group| format!("{GROUP}{group}"));
    users.iter().cloned().chain(groups).collect::<Vec<_>>().join(", ")
}

/// Says who can watch, and why. Empty if the server does not tell.
pub fn who_can_watch(audience: Option<&Audience>) -> String {
    let Some(Audience { own, home, lent, editors, withheld, includes_sender, .. }) = audience else {
        return String::new();
    };
    let lists = [("", own), ("through the collection: ", home), ("through loans: ", lent), ("editors: ", editors)];
    let parts = lists.into_iter().filter(|(_, list)| !list.is_empty()).map(|(reason, list)| {
        let names: Vec<String> = list.iter().map(viewers).collect();
        format!("{reason}{}", names.join(", "))
    });
    let wait = match withheld.as_deref() {
        Some("ended") => "ended, until then ".to_owned(),
        Some(reason) => format!("withheld ({reason}), then "),
        None => String::new(),
    };
    let sender = if *includes_sender { "; also its sender" } else { "" };
    format!("{wait}{}{sender}", parts.collect::<Vec<_>>().join("; "))
}

fn viewers(viewers: &Viewers) -> String {
    let name = viewers.name.as_deref().unwrap_or(&viewers.kind);
    match viewers.kind.as_str() {
        "public" => "everyone".to_owned(),
        "unlisted" => "anyone with the link".to_owned(),
        "internal" => "everyone with an account".to_owned(),
        "guests" => "guests with a link".to_owned(),
        "group" => format!("{GROUP}{name}"),
        _ => name.to_owned(),
    }
}
