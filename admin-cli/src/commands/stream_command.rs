//! `tritonctl stream`.

use clap::{Args, Subcommand};
use jiff::Timestamp;
use serde::Serialize;
use triton_api::{
    CollectionId, LinkId, Page, StreamId,
    rest::{
        live::LiveStatus,
        share::NewShareLink,
        stream::{NewStream, NewStreamLink, Stream, StreamKey, StreamLink, StreamPatch, StreamQuery},
    },
};

use super::{
    audience_flags::{AudienceFlags, names},
    link_flags::LinkFlags,
};
use crate::{
    connection::Session,
    failure::Failure,
    quantities::{self, bytes},
    table::{self, enum_name, fields},
};

#[derive(Debug, Subcommand)]
pub(crate) enum StreamCommand {
    /// Create a stream, and show its key once. It is private unless you say otherwise
    Create {
        /// The title
        title: String,
        #[command(flatten)]
        details: Details,
    },
    /// List the streams that you manage
    List {
        /// Show all pages instead of only the first
        #[arg(long)]
        all: bool,
    },
    /// Show a stream, the state of its broadcast, and why it last refused an encoder
    Show(Chosen),
    /// Change the title, the audience, the collection, the captions or the latency of the next broadcasts
    Edit {
        #[command(flatten)]
        stream: Chosen,
        /// The title
        #[arg(long)]
        title: Option<String>,
        #[command(flatten)]
        details: Details,
        /// Put the next broadcasts into no collection
        #[arg(long, conflicts_with = "collection")]
        no_collection: bool,
    },
    /// Replace the key. A sender that uses the former one is stopped
    NewKey(Chosen),
    /// End the running broadcast. Its video stays
    End(Chosen),
    /// Let encoders in at once after the end of a broadcast. One that is still running begins a new broadcast
    Reopen(Chosen),
    /// Delete a stream and end its links. Its videos stay
    Delete(Chosen),
    /// Create a link with which people without an account can watch the running or the next broadcast
    Share {
        #[command(flatten)]
        stream: Chosen,
        #[command(flatten)]
        link: LinkFlags,
        /// Let people watch all later broadcasts, too
        #[arg(long)]
        all_broadcasts: bool,
    },
    /// List the guest links
    Links(Chosen),
    /// End a guest link
    EndLink {
        #[command(flatten)]
        stream: Chosen,
        /// The id of the link
        #[arg(value_parser = quantities::id::<LinkId>)]
        link: LinkId,
    },
}

#[derive(Debug, Args)]
pub(crate) struct Chosen {
    /// The stream
    #[arg(value_parser = quantities::id::<StreamId>)]
    id: StreamId,
}

#[derive(Debug, Args)]
pub(crate) struct Details {
    #[command(flatten)]
    audience: AudienceFlags,
    /// Put the broadcasts into this collection, whose audience can then watch them
    #[arg(long, value_name = "ID", value_parser = quantities::id::<CollectionId>)]
    collection: Option<CollectionId>,
    /// Let speech recognition write captions during the broadcasts
    #[arg(long, value_name = "on|off", value_parser = ["on", "off"], hide_possible_values = true)]
    live_captions: Option<String>,
    /// Make shorter segments. Viewers are about half a second earlier, and need more data
    #[arg(long, value_name = "on|off", value_parser = ["on", "off"], hide_possible_values = true)]
    low_latency: Option<String>,
}

#[derive(Debug, Serialize)]
struct WithStatus {
    #[serde(flatten)]
    stream: Stream,
    #[serde(skip_serializing_if = "Option::is_none")]
    status: Option<LiveStatus>,
}

pub(crate) async fn run(session: &Session, command: StreamCommand) -> Result<(), Failure> {
    let client = &session.client;
    match command {
        StreamCommand::Create { title, details: Details { audience, collection, live_captions, low_latency } } => {
            let live_captions = live_captions.map(|state| state == "on");
            let low_latency = low_latency.map(|state| state == "on");
            let (visibility, shared_with) = (audience.visibility(), audience.shared_with());
            show_with_key(
                session,
                &client
                    .create_stream(&NewStream {
                        title,
                        visibility,
                        shared_with,
                        collection,
                        live_captions,
                        low_latency,
                        starts_at: None,
                    })
                    .await?,
            )
        }
        StreamCommand::List { all } => {
            let first = client.streams(&StreamQuery::default()).await?;
            let next = async |cursor| client.streams(&StreamQuery { cursor: Some(cursor) }).await;
            session.output.show_pages(first, all, next, render_list).await
        }
        StreamCommand::Show(Chosen { id }) => show(session, id).await,
        StreamCommand::Edit {
            stream,
            title,
            details: Details { audience, collection, live_captions, low_latency },
            no_collection,
        } => {
            let live_captions = live_captions.map(|state| state == "on");
            let low_latency = low_latency.map(|state| state == "on");
            let (visibility, shared_with) = (audience.visibility(), audience.shared_with());
            let collection = (no_collection || collection.is_some()).then_some(collection);
            let patch =
                StreamPatch { title, visibility, shared_with, collection, live_captions, low_latency, starts_at: None };
            if patch == StreamPatch::default() {
                return Err(Failure::Usage("Name a change. `tritonctl stream edit --help` lists them.".to_owned()));
            }
            session.output.show(&client.edit_stream(stream.id, &patch).await?, |stream| render(stream, None))
        }
        StreamCommand::NewKey(Chosen { id }) => show_with_key(session, &client.replace_stream_key(id).await?),
        StreamCommand::End(Chosen { id }) => end(session, id).await,
        StreamCommand::Reopen(Chosen { id }) => {
            session.output.show(&client.reopen_stream(id).await?, |stream| render(stream, None))
        }
        StreamCommand::Delete(Chosen { id }) => {
            client.delete_stream(id).await?;
            session.output.note(&format!("Deleted {id}. Its videos stay."));
            Ok(())
        }
        StreamCommand::Share { stream, link, all_broadcasts } => {
            let NewShareLink { name, expires_at, password, download } = link.into_link()?;
            let new = NewStreamLink { name, expires_at, password, download, all_broadcasts };
            session.output.show(&client.share_stream(stream.id, &new).await?, |created| created.link.url.clone())
        }
        StreamCommand::Links(Chosen { id }) => session.output.show(&client.stream_links(id).await?, render_links),
        StreamCommand::EndLink { stream, link } => {
            client.end_stream_link(stream.id, link).await?;
            session.output.note(&format!("Ended the link {link}."));
            Ok(())
        }
    }
}

async fn show(session: &Session, id: StreamId) -> Result<(), Failure> {
    let stream = session.client.stream(id).await?;
    let status = match stream.video.filter(|_| stream.is_live && stream.can_manage) {
        Some(video) => Some(session.client.live_status(video).await?),
        None => None,
    };
    session.output.show(&WithStatus { stream, status }, |shown| render(&shown.stream, shown.status.as_ref()))
}

fn show_with_key(session: &Session, stream: &Stream) -> Result<(), Failure> {
    session.output.show(stream, |stream| render(stream, None))?;
    session.output.note("Keep the key secret, and save it now. It cannot be shown again.");
    if stream.rtmp_url.is_none() && stream.rtmps_url.is_none() {
        session
            .output
            .note("RTMP is off, so only the web page can send. Start web-svc with --rtmp-listen to turn it on.");
    }
    Ok(())
}

async fn end(session: &Session, id: StreamId) -> Result<(), Failure> {
    let stream = session.client.stream(id).await?;
    let video = stream.video.filter(|_| stream.is_live);
    let video = video.ok_or_else(|| Failure::Failed("Nobody is broadcasting on this stream.".to_owned()))?;
    session.client.end_broadcast(video).await?;
    session.output.show(&Stream { is_live: false, ..stream }, |_| format!("Ended the broadcast. Its video is {video}."))
}

fn render(stream: &Stream, status: Option<&LiveStatus>) -> String {
    let problems = |status: &LiveStatus| {
        status.problems.iter().map(|problem| problem.message.as_str()).collect::<Vec<_>>().join(" ")
    };
    fields(&[
        ("Id", stream.id.to_string()),
        ("Title", stream.title.clone()),
        ("Visibility", enum_name(&stream.visibility)),
        ("Shared with", names(stream.shared_with.as_ref())),
        ("Collection", text(stream.collection)),
        ("Live captions", text(stream.live_captions.then_some("on"))),
        ("Low latency", text(stream.low_latency.then_some("on"))),
        ("Owner", text(stream.owner.as_ref())),
        ("Page", stream.url.clone()),
        ("Server", text(stream.rtmp_url.as_ref())),
        ("Server with TLS", text(stream.rtmps_url.as_ref())),
        ("Key", text(stream.key.as_ref().map(StreamKey::expose))),
        ("State", state(stream)),
        ("Closed until", text(stream.closed_until.map(utc))),
        ("Last refusal", text(stream.last_refusal.as_ref().map(|last| format!("{}: {}", utc(last.at), last.message)))),
        ("Video", text(stream.video)),
        ("Viewers", text(status.map(|status| status.viewers))),
        ("Received", text(status.map(|status| bytes(status.received_bytes)))),
        ("Bit rate", text(status.map(|status| format!("{} kbit/s", status.bitrate_bps / 1000)))),
        ("Problems", text(status.map(problems))),
    ])
}

fn render_list(page: &Page<Stream>) -> String {
    let mut rows = table::with_headings(&["ID", "~TITLE", "STATE", "VISIBILITY", "~OWNER", "VIDEO"]);
    for stream in &page.items {
        let (id, title, visibility) = (stream.id.to_string(), stream.title.clone(), enum_name(&stream.visibility));
        table::add(&mut rows, [id, title, state(stream), visibility, text(stream.owner.as_ref()), text(stream.video)]);
    }
    table::render(&rows, "No streams.")
}

fn render_links(page: &Page<StreamLink>) -> String {
    let mut rows = table::with_headings(&["ID", "~NAME", "BROADCAST", "ENDS", "NOTE", "ADDRESS"]);
    for StreamLink { link, all_broadcasts, video } in &page.items {
        let covered = match video {
            _ if *all_broadcasts => "all".to_owned(),
            Some(video) => video.to_string(),
            None => "next".to_owned(),
        };
        let end = link.expires_at.map_or_else(|| "never".to_owned(), |time| time.strftime("%F %R").to_string());
        let notes = [link.has_password.then_some("password"), link.download.then_some("download")];
        let note = notes.into_iter().flatten().collect::<Vec<_>>().join(", ");
        table::add(&mut rows, [link.id.to_string(), text(link.name.as_ref()), covered, end, note, link.url.clone()]);
    }
    table::render(&rows, "No links.")
}

fn state(stream: &Stream) -> String {
    if stream.is_live { "live" } else { "idle" }.to_owned()
}

fn utc(time: Timestamp) -> String {
    time.strftime("%F %T UTC").to_string()
}

fn text(value: Option<impl ToString>) -> String {
    value.map_or_default(|value| value.to_string())
}
