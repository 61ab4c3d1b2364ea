//! Turns playlists into collections.
//!
//! A home grants its audience. So a collection only becomes the home of a video whose own audience includes that of the
//! collection. All other videos become shortcuts, which grant nothing.

use std::collections::{HashMap, HashSet};

use triton_api::{
    CollectionId, VideoId,
    rest::{
        account::Role,
        collection::{Collection, CollectionQuery, NewCollection, NewPlaces},
        library::{SELECTION_MAX, SelectionPatch},
        video::{SharedWith, VideoPatch, VideoQuery, Visibility},
    },
};

use super::{StepError, Transfer, history::Step, if_found, is_own, videos::Arrival};
use crate::{
    failure::Failure,
    import::{
        plan::{Plan, Playlist},
        report::{CollectionLine, Outcome},
    },
};

/// A video of a playlist.
#[derive(Debug)]
struct Entry {
    /// A dry run invents the ids of new videos.
    id: VideoId,
    /// Its visibility in the export and on the server. `None` if it cannot get a new home.
    visibilities: Option<[Visibility; 2]>,
}

/// The collection of a playlist, if it exists already.
#[derive(Debug)]
struct Target {
    collection: Collection,
    members: HashSet<VideoId>,
    /// True if it has people, groups, editors or guest links.
    is_shared: bool,
}

impl Transfer<'_> {
    pub(super) async fn import_playlists(&mut self, plan: &Plan, arrivals: &[Option<Arrival>]) -> Result<(), Failure> {
        let entry = |index: usize| {
            let (planned, arrival) = (plan.videos[index].visibility, arrivals[index].as_ref()?);
            let Some(video) = &arrival.video else {
                return Some(Entry { id: VideoId::generate(), visibilities: Some([planned; 2]) });
            };
            let is_free = video.can_manage && video.home.is_none();
            Some(Entry { id: video.id, visibilities: is_free.then_some([planned, video.visibility]) })
        };
        let entries: Vec<Option<Entry>> = (0..plan.videos.len()).map(entry).collect();
        // The widest audience chooses first, because an unlisted video only appears in its home.
        let mut playlists: Vec<&Playlist> = plan.playlists.iter().collect();
        playlists.sort_by_key(|playlist| {
            (playlist.visibility != Visibility::Public, playlist.visibility == Visibility::Private)
        });
        let mut with_home = HashSet::new();
        for playlist in playlists {
            let mut seen = HashSet::new();
            let own = playlist.videos.iter().filter_map(|index| entries[*index].as_ref());
            let own: Vec<&Entry> = own.filter(|entry| seen.insert(entry.id)).collect();
            let result = self.import_playlist(playlist, &own, &mut with_home).await;
            self.unless_refused(&playlist.title, result)?;
        }
        if !self.report.dry_run {
            self.refresh_audiences(&with_home).await;
        }
        Ok(())
    }

    /// A new home is part of the server's answer. The import is complete, so a failure only leaves the answer out.
    ///
    /// This reads the list, because a request for a single video would move it forward in the queue.
    async fn refresh_audiences(&mut self, moved: &HashSet<VideoId>) {
        let mut audiences = HashMap::new();
        let mut query = VideoQuery { all: true, limit: Some(100), ..VideoQuery::default() };
        while audiences.len() < moved.len()
            && let Ok(page) = self.session.client.videos(&query).await
        {
            let found = page.items.into_iter().filter(|video| moved.contains(&video.id));
            audiences.extend(found.map(|video| (video.id, video.audience)));
            query.cursor = page.next_cursor;
            if query.cursor.is_none() {
                break;
            }
        }
        for line in &mut self.report.videos {
            if let Some(id) = line.id.filter(|id| moved.contains(id)) {
                line.audience = audiences.get(&id).cloned().flatten();
            }
        }
    }

    async fn import_playlist(
        &mut self,
        playlist: &Playlist,
        entries: &[&Entry],
        with_home: &mut HashSet<VideoId>,
    ) -> Result<(), StepError> {
        let is_due = |history: &super::History, id| !history.has(Step::Place(&playlist.key, id));
        if !entries.iter().any(|entry| is_due(&self.history, entry.id)) {
            return Ok(());
        }
        let target = self.find_collection(playlist, entries).await?;
        let due: HashSet<VideoId> =
            entries.iter().map(|entry| entry.id).filter(|id| is_due(&self.history, *id)).collect();
        if due.is_empty() {
            return Ok(());
        }
        let visibility = target.as_ref().map_or(playlist.visibility, |target| target.collection.visibility);
        let is_shared = target.as_ref().is_some_and(|target| target.is_shared);
        let free = entries.iter().filter(|entry| due.contains(&entry.id) && !with_home.contains(&entry.id));
        let (moved, kept_out): (Vec<_>, Vec<_>) = free
            .filter_map(|entry| Some((entry.id, entry.visibilities?)))
            .partition(|(_, own)| own.iter().all(|own| includes(*own, visibility, is_shared)));
        let moved: Vec<VideoId> = moved.into_iter().map(|(id, _)| id).collect();
        let mut id = target.as_ref().map(|target| target.collection.id);
        let outcome = if id.is_some() { Outcome::Present } else { Outcome::New };
        if !self.report.dry_run {
            let collection = match id {
                Some(id) => id,
                None => self.create(playlist).await?,
            };
            id = Some(collection);
            self.move_in(collection, &moved).await?;
            let members = target.map_or_default(|target| target.members);
            for places in places(entries, &due, &members) {
                self.patiently(async || self.session.client.place(collection, &places).await).await?;
                self.history.add_places(&playlist.key, collection, &places.ids)?;
            }
        }
        if !kept_out.is_empty() {
            let reason = "The collection has a wider audience than some of its videos. They are shortcuts, which keep \
                          their own audience. `tritonctl video edit --collection` moves them in.";
            self.report.remarks.note(&playlist.title, reason);
        }
        let (title, added, shortcuts) = (playlist.title.clone(), due.len(), due.len() - moved.len());
        self.report.collections.push(CollectionLine { outcome, id, title, visibility, added, shortcuts });
        with_home.extend(moved);
        Ok(())
    }

    /// The collection of an earlier run. Without a history, it has the same title, and one of the videos or none at all.
    async fn find_collection(&mut self, playlist: &Playlist, entries: &[&Entry]) -> Result<Option<Target>, StepError> {
        let client = &self.session.client;
        if let Some(id) = self.history.result(Step::Collection(&playlist.key))
            && let Some(collection) = self.patiently(async || if_found(client.collection(id).await)).await?
            && collection.can_manage
        {
            return self.target(collection).await.map(Some);
        }
        let words = playlist.title.split_whitespace();
        // Collections from the time before accounts have no owner, and belong to the administrators.
        let is_admin = self.user.as_ref().is_none_or(|user| user.role == Role::Admin);
        let mut query =
            CollectionQuery { mine: !is_admin, all: is_admin, limit: Some(100), ..CollectionQuery::default() };
        loop {
            let page = self.patiently(async || client.collections(&query).await).await?;
            for collection in page.items.into_iter().filter(|found| found.title.split_whitespace().eq(words.clone())) {
                let is_taken = self.report.collections.iter().any(|done| done.id == Some(collection.id));
                if is_taken || !is_own(collection.can_own, collection.is_own)? {
                    continue;
                }
                let target = self.target(collection).await?;
                let present: Vec<VideoId> =
                    entries.iter().map(|entry| entry.id).filter(|id| target.members.contains(id)).collect();
                // Another playlist of the same title may be more public. It must not show the videos of this one.
                let is_safe = [Visibility::Private, playlist.visibility].contains(&target.collection.visibility)
                    || (!entries.is_empty() && present.len() == entries.len());
                if is_safe && (!present.is_empty() || (target.members.is_empty() && !target.is_shared)) {
                    self.history.add(Step::Collection(&playlist.key), target.collection.id)?;
                    self.history.add_places(&playlist.key, target.collection.id, &present)?;
                    return Ok(Some(target));
                }
            }
            query.cursor = page.next_cursor;
            if query.cursor.is_none() {
                return Ok(None);
            }
        }
    }

    async fn target(&self, collection: Collection) -> Result<Target, StepError> {
        let (client, id) = (&self.session.client, collection.id);
        let videos = self.patiently(async || client.collection_videos(id).await).await?;
        let links = self.patiently(async || client.collection_links(id).await).await?;
        let has_people = [&collection.shared_with, &collection.editors]
            .into_iter()
            .flatten()
            .any(|people| *people != SharedWith::default());
        let members = videos.into_iter().map(|video| video.id).collect();
        Ok(Target { collection, members, is_shared: has_people || !links.items.is_empty() })
    }

    async fn create(&mut self, playlist: &Playlist) -> Result<CollectionId, StepError> {
        let new = NewCollection {
            title: playlist.title.clone(),
            description: Some(playlist.description.clone()),
            visibility: Some(playlist.visibility),
            ..NewCollection::default()
        };
        let id = self.patiently(async || self.session.client.create_collection(&new).await).await?.id;
        self.history.add(Step::Collection(&playlist.key), id)?;
        Ok(id)
    }

    async fn move_in(&self, collection: CollectionId, videos: &[VideoId]) -> Result<(), StepError> {
        for ids in videos.chunks(SELECTION_MAX) {
            let set = VideoPatch { collection: Some(Some(collection)), ..VideoPatch::default() };
            let patch = SelectionPatch { ids: ids.to_vec(), set, if_match: None, dry_run: false };
            self.patiently(async || self.session.client.edit_videos(&patch).await).await?;
        }
        Ok(())
    }
}

/// Returns true if everybody who can watch the collection can watch the video anyway.
pub fn includes(video: Visibility, collection: Visibility, is_shared: bool) -> bool {
    video == Visibility::Public || (!is_shared && (video == collection || collection == Visibility::Private))
}

/// Puts each due video before the next one of its playlist that is in the collection. The others keep their order.
fn places(entries: &[&Entry], due: &HashSet<VideoId>, members: &HashSet<VideoId>) -> Vec<NewPlaces> {
    let ids: Vec<VideoId> =
        entries.iter().map(|entry| entry.id).filter(|id| due.contains(id) || members.contains(id)).collect();
    let mut places = Vec::new();
    for run in ids.split_inclusive(|id| !due.contains(id)) {
        let before = run.last().copied().filter(|id| !due.contains(id));
        let new = &run[..run.len() - usize::from(before.is_some())];
        places.extend(new.chunks(SELECTION_MAX).map(|ids| NewPlaces { ids: ids.to_vec(), before, lend: false }));
    }
    places
}
