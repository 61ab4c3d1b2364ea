//! Lets every argument that takes an id also take a link.
//!
//! Only the server knows the id behind a guest link or an old address, and only the arguments name the server. So the first parse
//! collects these links, and a second one inserts their ids.

pub mod address;

use std::{
    any::TypeId,
    collections::BTreeMap,
    str::FromStr,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use clap::{Arg, Command};
use triton_api::{
    CollectionId, CommentId, LinkId, PlatformId, ProblemType, StreamId, TokenId, VideoId, WebhookId, id::ParseIdError,
    rest::stream::StreamQuery,
};
use triton_client::{ClientError, WebClient};

use self::address::{Kind, Reference};
use crate::{failure::Failure, quantities};

/// Stands for the id behind a guest link during the first parse.
const PLACEHOLDER: &str = "AAAAAAAAAAAAAAAAAAAAAA";

#[derive(Debug, Default)]
struct Found {
    /// The id for each link that hides it. Collections and streams come before their links.
    hidden: BTreeMap<(Kind, Reference), String>,
    /// The last id of each kind.
    ids: BTreeMap<Kind, String>,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Links(Arc<Mutex<Found>>);

impl Links {
    pub(crate) fn accept_in(&self, command: Command) -> Command {
        command.mut_subcommands(|inner| self.accept_in(inner)).mut_args(|arg| {
            // A video's first file has the id of the video, so a link would name that file by accident.
            if arg.get_value_names().is_some_and(|names| names.iter().any(|name| name == "FILE_ID")) {
                return arg;
            }
            let arg = self.accept::<VideoId>(arg, Kind::Video);
            let arg = self.accept::<CollectionId>(arg, Kind::Collection);
            let arg = self.accept::<StreamId>(arg, Kind::Stream);
            let arg = self.accept::<CommentId>(arg, Kind::Comment);
            let arg = self.accept::<LinkId>(arg, Kind::Link);
            let arg = self.accept::<PlatformId>(arg, Kind::Platform);
            let arg = self.accept::<TokenId>(arg, Kind::Token);
            self.accept::<WebhookId>(arg, Kind::Webhook)
        })
    }

    /// Asks the server about the links without an id. Returns true if the arguments must be parsed again.
    pub(crate) async fn resolve(&self, client: &WebClient) -> Result<bool, Failure> {
        let hidden: Vec<_> = self.found().hidden.keys().cloned().collect();
        for (kind, reference) in &hidden {
            let not_found = |text: &str| Failure::NotFound(text.to_owned());
            let id = match reference {
                Reference::Id(id) => id.clone(),
                Reference::Secret(secret) => self.look_up(client, *kind, secret).await?.ok_or_else(|| {
                    not_found("The link has ended, or belongs to another collection, stream or server.")
                })?,
                Reference::OldId(old_id) => {
                    let id = client.video_of_old_id(old_id).await?;
                    id.ok_or_else(|| not_found("No video that you may find has this old address."))?.to_string()
                }
            };
            self.found().ids.insert(*kind, id.clone());
            self.found().hidden.insert((*kind, reference.clone()), id);
        }
        Ok(!hidden.is_empty())
    }

    fn accept<Id>(&self, arg: Arg, kind: Kind) -> Arg
    where
        Id: FromStr<Err = ParseIdError> + Clone + Send + Sync + 'static,
    {
        if arg.get_value_parser().type_id() != TypeId::of::<Id>() {
            return arg;
        }
        let links = self.clone();
        arg.value_parser(move |text: &str| quantities::id::<Id>(&links.id_in(text, kind)?))
    }

    fn id_in(&self, text: &str, kind: Kind) -> Result<String, String> {
        let id = match address::parse(text, kind)? {
            Reference::Id(id) => id,
            hidden => self.found().hidden.entry((kind, hidden)).or_insert_with(|| PLACEHOLDER.to_owned()).clone(),
        };
        self.found().ids.insert(kind, id.clone());
        Ok(id)
    }

    async fn look_up(&self, client: &WebClient, kind: Kind, secret: &str) -> Result<Option<String>, Failure> {
        Ok(match kind {
            Kind::Video => Some(client.open_link(secret).await.map_err(not_opened)?.video.id.to_string()),
            Kind::Collection => {
                Some(client.open_collection_link(secret).await.map_err(not_opened)?.collection.id.to_string())
            }
            Kind::Stream => stream_with(client, secret).await?.map(|id| id.to_string()),
            _ => self.link_with(client, secret).await?.map(|id| id.to_string()),
        })
    }

    /// Searches the links of the stream or collection that the command names.
    async fn link_with(&self, client: &WebClient, secret: &str) -> Result<Option<LinkId>, ClientError> {
        if let Some(stream) = self.named(Kind::Stream) {
            return link_of_stream(client, stream, secret).await;
        }
        let Some(id) = self.named(Kind::Collection) else { return Ok(None) };
        let guests = client.collection_links(id).await?.items.into_iter().map(|link| (link.id, link.url));
        let hand_ins = client.hand_in_links_with_expired(id).await?.items.into_iter().map(|link| (link.id, link.url));
        Ok(find_secret(guests.chain(hand_ins), secret))
    }

    fn named<Id: FromStr>(&self, kind: Kind) -> Option<Id> {
        self.found().ids.get(&kind)?.parse().ok()
    }

    fn found(&self) -> MutexGuard<'_, Found> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// A guest does not learn the id of a stream, so this searches the streams that the caller manages.
async fn stream_with(client: &WebClient, secret: &str) -> Result<Option<StreamId>, ClientError> {
    let mut query = StreamQuery::default();
    loop {
        let page = client.streams(&query).await?;
        for stream in page.items {
            if link_of_stream(client, stream.id, secret).await?.is_some() {
                return Ok(Some(stream.id));
            }
        }
        query.cursor = page.next_cursor;
        if query.cursor.is_none() {
            return Ok(None);
        }
    }
}

async fn link_of_stream(client: &WebClient, id: StreamId, secret: &str) -> Result<Option<LinkId>, ClientError> {
    let links = client.stream_links(id).await?.items;
    Ok(find_secret(links.into_iter().map(|one| (one.link.id, one.link.url)), secret))
}

fn find_secret(mut links: impl Iterator<Item = (LinkId, String)>, secret: &str) -> Option<LinkId> {
    links.find(|(_, url)| url.rsplit('/').next() == Some(secret)).map(|(id, _)| id)
}

fn not_opened(error: ClientError) -> Failure {
    if error.problem_type() == Some(ProblemType::Unauthorized) {
        return Failure::Failed(format!(
            "Cannot open the guest link: {error} Use the id, or the address of your own page."
        ));
    }
    error.into()
}
