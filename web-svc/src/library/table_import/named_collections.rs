//! Finds or creates the collection that a row names.
//!
//! The owner of a home manages its videos, so each owner has their own collection of a title.

use std::collections::HashMap;

use tokio::sync::OnceCell;
use triton_accounts::reaches_further;
use triton_api::{
    CollectionId, Refusal, UserId,
    rest::{table_import::ImportedPlace, video::Visibility},
};
use triton_http::ApiError;
use triton_metadata::{
    journal::{Change, Expect, decide},
    store::StoreError,
};
use triton_records::{CollectionLinkTarget, CollectionRecord, People, RecordKey, Title, VideoRecord, folded_tag};

use super::Import;
use crate::library::collections::entries;

/// All collections by their folded titles, as soon as a row needs them.
pub(super) type Titles = OnceCell<HashMap<String, Vec<CollectionId>>>;

impl Import<'_> {
    /// Makes the collection the home of the video if that gives nobody access. Otherwise, it only lists the video.
    pub(super) async fn place(
        &self,
        video: &mut VideoRecord,
        title: &str,
        is_preview: bool,
    ) -> Result<ImportedPlace, ApiError> {
        let title = Title::parse(title).map_err(Refusal::invalid)?.into_string();
        let (collection, is_new) = decide(&*self.app.journal, || async {
            let (found, change) = self.find_or_create(video, &title).await?;
            Ok::<_, ApiError>((found, if is_preview { None } else { change }))
        })
        .await?;
        let is_shortcut = has_further_people(&collection, video);
        if !is_preview && is_shortcut {
            entries::place(self.app, &collection, &[video.id], None).await?;
        } else if !is_preview {
            entries::check_room(self.app, &collection, 1).await??;
            video.collection = Some(collection.id);
            video.loans.retain(|loan| loan.collection != collection.id);
        }
        let id = (!is_preview || !is_new).then_some(collection.id);
        Ok(ImportedPlace { collection: id, is_new, visibility: collection.visibility, is_shortcut })
    }

    /// The collection, and true if it is new. A new one gets the audience of its first video.
    async fn find_or_create(
        &self,
        video: &VideoRecord,
        title: &str,
    ) -> Result<((CollectionRecord, bool), Option<Change>), ApiError> {
        let owner = video.access.owner;
        let folded = folded_tag(title);
        let key = RecordKey::imported_collection(owner, &folded);
        let target = self.app.store.get::<CollectionLinkTarget>(&key).await?;
        let remembered = target.as_ref().map(|target| target.value.collection_id);
        if let Some(collection) = self.first_of(owner, remembered.as_slice()).await? {
            return Ok(((collection, false), None));
        }
        let expect = target.map_or(Expect::Absent, |target| Expect::At(target.revision));
        let remember = |collection_id| Change::new().put(key, expect, &CollectionLinkTarget { v: 1, collection_id });
        let titles = self.titles.get_or_try_init(|| self.app.store.collections_by_title()).await?;
        if let Some(collection) = self.first_of(owner, titles.get(&folded).map_or(&[], Vec::as_slice)).await? {
            let change = remember(collection.id)?;
            return Ok(((collection, false), Some(change)));
        }
        let mut collection = CollectionRecord::new(CollectionId::generate(), owner, self.app.now());
        title.clone_into(&mut collection.title);
        collection.visibility = video.visibility;
        collection.in_channel = (owner != self.caller.user_id()).then_some(false);
        collection.access.groups.clone_from(&video.access.groups);
        let change = remember(collection.id)?.create_collection(&collection)?;
        Ok(((collection, true), Some(change)))
    }

    /// Skips collections of the past. A day of deletion would take the new videos with it.
    async fn first_of(
        &self,
        owner: Option<UserId>,
        ids: &[CollectionId],
    ) -> Result<Option<CollectionRecord>, StoreError> {
        for id in ids {
            if let Some(found) = self.app.store.collection(*id).await?
                && found.value.access.owner == owner
                && !found.value.is_archived
                && found.value.delete_on.is_none()
            {
                return Ok(Some(found.value));
            }
        }
        Ok(None)
    }
}

/// Returns true if somebody could find or manage the video only through the collection.
fn has_further_people(collection: &CollectionRecord, video: &VideoRecord) -> bool {
    if collection.editors != People::default() || collection.course.is_some() {
        return true;
    }
    let named = People::of(&collection.access);
    let has_guests = !collection.links.is_empty();
    match video.visibility {
        Visibility::Public => false,
        // Everybody may watch it, but a home would tell its audience the address.
        Visibility::Unlisted => {
            has_guests
                || named != People::default()
                || matches!(collection.visibility, Visibility::Public | Visibility::Internal)
        }
        own => has_guests || reaches_further((collection.visibility, &named), (own, &People::of(&video.access))),
    }
}
