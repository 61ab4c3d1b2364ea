//! The content of a page for browsers and crawlers that run no scripts: its title, its text and its links.

use triton_api::{
    VideoId,
    rest::{channel::ChannelName, site::Site},
};

use super::{feeds::SITE_FEED, subject::Subject, summary, text};

/// The page carries this text for every viewer, so a long one would delay the player.
const TEXT_CHARS_MAX: usize = 2_000;

/// The content of the element `noscript`.
pub(super) fn of(site: &Site, subject: Option<&Subject>) -> String {
    let mut links = vec![link("/", &site.name)];
    links.extend(site.has_about.then(|| link("/about", "About")));
    links.extend(site.legal_url.as_ref().map(|url| link(url, "Legal notice")));
    format!(
        "{}<p>{} needs JavaScript to play videos. Turn it on and reload the page.</p><nav>{}</nav>",
        subject.map_or_default(|subject| article(site, subject)),
        text(&site.name),
        links.join(" · ")
    )
}

fn article(site: &Site, subject: &Subject) -> String {
    let by = |channel: &ChannelName| link(&channel.page_path(), &channel.name);
    let (title, about, links): (&str, &str, Vec<String>) = match subject {
        Subject::Start(_, videos) => {
            let links = video_links(videos).chain([link(&format!("/{SITE_FEED}"), "RSS")]);
            (&site.name, site.description.as_deref().unwrap_or_default(), links.collect())
        }
        Subject::About(about) => (&site.name, about, Vec::new()),
        Subject::Video(video) => {
            let home = video.home.iter().map(|home| link(&format!("/c/{}", home.id), &home.title));
            (&video.record.title, &video.record.description, video.channel.iter().map(by).chain(home).collect())
        }
        Subject::Collection(one) => (
            &one.record.title,
            &one.record.description,
            one.channel.iter().map(by).chain(video_links(&one.videos)).collect(),
        ),
        Subject::Channel(channel, videos) => (
            &channel.name,
            &channel.about,
            video_links(videos).chain([link(&channel.view().feed_path(), "RSS")]).collect(),
        ),
        Subject::Stream(stream) => (&stream.title, "", Vec::new()),
    };
    let items: Vec<String> = links.iter().map(|link| format!("<li>{link}</li>")).collect();
    format!("<h1>{}</h1><p>{}</p><ul>{}</ul>", text(title), text(&summary(about, TEXT_CHARS_MAX)), items.concat())
}

fn video_links(videos: &[(VideoId, String)]) -> impl Iterator<Item = String> {
    videos.iter().map(|(id, title)| link(&format!("/v/{id}"), title))
}

fn link(address: &str, name: &str) -> String {
    format!("<a href=\"{}\">{}</a>", text(address), text(name))
}
