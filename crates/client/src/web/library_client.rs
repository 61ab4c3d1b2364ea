//! The calls of the web service for collections, and for many videos at once.

use bytes::Bytes;
use http::{
    Method, StatusCode,
    header::{CONTENT_DISPOSITION, LOCATION},
};
use percent_encoding::percent_decode_str;
use reqwest::Response;
use triton_api::{
    CollectionId, LinkId, Page, VideoId,
    rest::{
        collection::{
            Collection, CollectionPatch, CollectionQuery, EntryQuery, NewCollection, NewPlaces, Placed,
            SharedCollection, route,
        },
        hand_in::{self, HandInLink, HandInLinkPatch, MissingHandIns, MissingQuery, NewHandInLink},
        library::{self, ChangedVideos, FileIdentity, SelectionPatch},
        loan::{self, CopiedCollection, LoanPatch, NewCopy},
        mail::Reminded,
        share::{NewShareLink, ShareLink},
        table_import::{self, ImportedRow, TableImport},
        video::{self, DownloadQuality, Video},
        viewing::{self, WatchedVideo},
    },
};

use crate::{
    ClientError, WebClient,
    web::web_client::{ANSWER_TIMEOUT, query_string},
};

impl WebClient {
    /// One page of the list of collections.
    pub async fn collections(&self, query: &CollectionQuery) -> Result<Page<Collection>, ClientError> {
        self.get(&format!("{}?{}", route::COLLECTIONS, query_string(query))).await
    }

    /// Looks up or applies rows of a table of videos.
    pub async fn import_rows(&self, import: &TableImport) -> Result<Page<ImportedRow>, ClientError> {
        self.call(Method::POST, table_import::route::IMPORTED_VIDEOS, Some(import)).await
    }

    /// One collection.
    pub async fn collection(&self, id: CollectionId) -> Result<Collection, ClientError> {
        self.get(&path(route::COLLECTION, id)).await
    }

    /// Creates a collection.
    pub async fn create_collection(&self, new: &NewCollection) -> Result<Collection, ClientError> {
        self.call(Method::POST, route::COLLECTIONS, Some(new)).await
    }

    /// Changes a collection.
    pub async fn edit_collection(&self, id: CollectionId, patch: &CollectionPatch) -> Result<Collection, ClientError> {
        self.call(Method::PATCH, &path(route::COLLECTION, id), Some(patch)).await
    }

    /// Deletes a collection, but none of its videos.
    pub async fn delete_collection(&self, id: CollectionId) -> Result<(), ClientError> {
        self.send_delete(&path(route::COLLECTION, id)).await
    }

    /// All videos and shortcuts of a collection, in order.
    pub async fn collection_videos(&self, id: CollectionId) -> Result<Vec<Video>, ClientError> {
        let (mut videos, mut query) = (Vec::new(), EntryQuery::default());
        loop {
            let page: Page<Video> = self.get(&format!("{}?{}", path(route::VIDEOS, id), query_string(&query))).await?;
            videos.extend(page.items);
            query.cursor = page.next_cursor;
            if query.cursor.is_none() {
                return Ok(videos);
            }
        }
    }

    /// Adds shortcuts, or changes the order.
    pub async fn place(&self, id: CollectionId, places: &NewPlaces) -> Result<Placed, ClientError> {
        self.call(Method::POST, &path(route::VIDEOS, id), Some(places)).await
    }

    /// Makes a private collection to which the videos of another one are lent.
    pub async fn copy_collection(&self, id: CollectionId, new: &NewCopy) -> Result<CopiedCollection, ClientError> {
        self.call(Method::POST, &path(loan::route::COPY, id), Some(new)).await
    }

    /// Changes a loan as an editor of the collection.
    pub async fn edit_loan(&self, id: CollectionId, video: VideoId, patch: &LoanPatch) -> Result<Video, ClientError> {
        let path = path(route::SHORTCUT, id).replace("{video_id}", &video.to_string());
        self.call(Method::PATCH, &path, Some(patch)).await
    }

    /// Ends a loan as a manager of the video.
    pub async fn end_loan(&self, video: VideoId, id: CollectionId) -> Result<(), ClientError> {
        let path = loan::route::LOAN.replace("{id}", &video.to_string()).replace("{collection_id}", &id.to_string());
        self.send_delete(&path).await
    }

    /// Removes a shortcut or a loan.
    pub async fn remove_shortcut(&self, id: CollectionId, video: VideoId) -> Result<(), ClientError> {
        self.send_delete(&path(route::SHORTCUT, id).replace("{video_id}", &video.to_string())).await
    }

    /// The guest links of a collection.
    pub async fn collection_links(&self, id: CollectionId) -> Result<Page<ShareLink>, ClientError> {
        self.get(&path(route::LINKS, id)).await
    }

    /// Opens a guest link of a collection that has no password.
    pub async fn open_collection_link(&self, token: &str) -> Result<SharedCollection, ClientError> {
        self.post(&route::OPEN_LINK.replace("{token}", token)).await
    }

    /// Creates a guest link.
    pub async fn share_collection(&self, id: CollectionId, new: &NewShareLink) -> Result<ShareLink, ClientError> {
        self.call(Method::POST, &path(route::LINKS, id), Some(new)).await
    }

    /// Ends a guest link.
    pub async fn end_collection_link(&self, id: CollectionId, link: LinkId) -> Result<(), ClientError> {
        self.send_delete(&path(route::LINK, id).replace("{link_id}", &link.to_string())).await
    }

    /// The hand-in links of a collection.
    pub async fn hand_in_links(&self, id: CollectionId) -> Result<Page<HandInLink>, ClientError> {
        self.get(&path(hand_in::route::LINKS, id)).await
    }

    /// The hand-in links of a collection, including those whose time is over.
    pub async fn hand_in_links_with_expired(&self, id: CollectionId) -> Result<Page<HandInLink>, ClientError> {
        self.get(&format!("{}?expired=true", path(hand_in::route::LINKS, id))).await
    }

    /// The people who have not handed in through a link.
    pub async fn missing_hand_ins(
        &self,
        id: CollectionId,
        link: LinkId,
        query: &MissingQuery,
    ) -> Result<MissingHandIns, ClientError> {
        let path = path(hand_in::route::MISSING, id).replace("{link_id}", &link.to_string());
        self.get(&format!("{path}?{}", query_string(query))).await
    }

    /// Creates a hand-in link.
    pub async fn create_hand_in_link(&self, id: CollectionId, new: &NewHandInLink) -> Result<HandInLink, ClientError> {
        self.call(Method::POST, &path(hand_in::route::LINKS, id), Some(new)).await
    }

    /// One hand-in link, with its instructions.
    pub async fn hand_in_link(&self, id: CollectionId, link: LinkId) -> Result<HandInLink, ClientError> {
        self.get(&path(hand_in::route::LINK, id).replace("{link_id}", &link.to_string())).await
    }

    /// Changes a hand-in link.
    pub async fn edit_hand_in_link(
        &self,
        id: CollectionId,
        link: LinkId,
        patch: &HandInLinkPatch,
    ) -> Result<HandInLink, ClientError> {
        let path = path(hand_in::route::LINK, id).replace("{link_id}", &link.to_string());
        self.call(Method::PATCH, &path, Some(patch)).await
    }

    /// Reminds the people who have not handed in through a link.
    pub async fn remind_to_hand_in(&self, id: CollectionId, link: LinkId) -> Result<Reminded, ClientError> {
        let path = path(hand_in::route::REMINDERS, id).replace("{link_id}", &link.to_string());
        self.call(Method::POST, &path, None::<&()>).await
    }

    /// Ends a hand-in link.
    pub async fn end_hand_in_link(&self, id: CollectionId, link: LinkId) -> Result<(), ClientError> {
        self.send_delete(&path(hand_in::route::LINK, id).replace("{link_id}", &link.to_string())).await
    }

    /// Changes several videos. If one of them cannot be changed, none is.
    pub async fn edit_videos(&self, patch: &SelectionPatch) -> Result<ChangedVideos, ClientError> {
        self.call(Method::PATCH, video::route::VIDEOS, Some(patch)).await
    }

    /// The videos that the person has watched last.
    pub async fn watch_history(&self) -> Result<Page<WatchedVideo>, ClientError> {
        self.get(viewing::route::HISTORY).await
    }

    /// The video to which an old address leads the caller. `old_id` is escaped as in that address.
    pub async fn video_of_old_id(&self, old_id: &str) -> Result<Option<VideoId>, ClientError> {
        let url = format!("{}{}", self.origin, table_import::route::OLD_ADDRESS.replace("{*old_id}", old_id));
        let request = self.caller.request(Method::GET, &url).timeout(super::web_client::ANSWER_TIMEOUT);
        let response = self.caller.exchange(&url, request).await?;
        if response.status() == StatusCode::NOT_FOUND {
            return Ok(None);
        }
        let location = response.headers().get(LOCATION).and_then(|location| location.to_str().ok());
        let id = location.and_then(|location| location.strip_prefix("/v/")?.parse().ok());
        id.map(Some).ok_or(ClientError::Unexpected { url, status: response.status() })
    }

    /// The videos with a file.
    pub async fn find_file(&self, file: &FileIdentity) -> Result<Page<Video>, ClientError> {
        self.call(Method::POST, library::route::FIND_FILE, Some(file)).await
    }

    /// The videos that have a file in the trash, or as a former one.
    pub async fn find_removed_file(&self, file: &FileIdentity) -> Result<Page<Video>, ClientError> {
        self.call(Method::POST, &format!("{}?removed=true", library::route::FIND_FILE), Some(file)).await
    }

    /// Downloads a video. With `cut`, the default quality is that of viewers.
    pub async fn download_video(
        &self,
        id: VideoId,
        quality: Option<DownloadQuality>,
        cut: bool,
    ) -> Result<Download, ClientError> {
        let path = video::route::DOWNLOAD.replace("{id}", &id.to_string());
        self.download(&format!("{path}?cut={cut}{}", quality_parameter("&", quality))).await
    }

    /// Downloads several videos as a ZIP file.
    pub async fn download_videos(
        &self,
        ids: &[VideoId],
        quality: Option<DownloadQuality>,
    ) -> Result<Download, ClientError> {
        let ids: Vec<String> = ids.iter().map(VideoId::to_string).collect();
        self.download(&format!("{}?ids={}{}", library::route::DOWNLOAD, ids.join(","), quality_parameter("&", quality)))
            .await
    }

    /// Downloads the videos of a collection as a ZIP file.
    pub async fn download_collection(
        &self,
        id: CollectionId,
        quality: Option<DownloadQuality>,
    ) -> Result<Download, ClientError> {
        self.download(&format!("{}{}", path(route::DOWNLOAD, id), quality_parameter("?", quality))).await
    }

    pub(crate) async fn download(&self, path: &str) -> Result<Download, ClientError> {
        let url = format!("{}{path}", self.origin);
        let sent = tokio::time::timeout(ANSWER_TIMEOUT, self.caller.send(&url, self.caller.request(Method::GET, &url)));
        let response = sent.await.map_err(|_| ClientError::Timeout { url: url.clone() })??;
        Ok(Download { url, response })
    }
}

fn quality_parameter(separator: &str, quality: Option<DownloadQuality>) -> String {
    quality.map_or_default(|quality| format!("{separator}quality={quality}"))
}

/// A file that is arriving. Only the time without data is limited.
#[derive(Debug)]
pub struct Download {
    url: String,
    response: Response,
}

impl Download {
    /// The name that the server suggests. It is unchecked input.
    pub fn file_name(&self) -> Option<String> {
        let disposition = self.response.headers().get(CONTENT_DISPOSITION)?.to_str().ok()?;
        let (_, encoded) = disposition.rsplit_once("filename*=UTF-8''")?;
        Some(percent_decode_str(encoded).decode_utf8_lossy().into_owned())
    }

    /// The size, if the server knows it. Ask before the first chunk.
    pub fn len_bytes(&self) -> Option<u64> {
        self.response.content_length()
    }

    /// The next bytes, or `None` at the end.
    pub async fn chunk(&mut self) -> Result<Option<Bytes>, ClientError> {
        let chunk = tokio::time::timeout(ANSWER_TIMEOUT, self.response.chunk()).await;
        let chunk = chunk.map_err(|_| ClientError::Timeout { url: self.url.clone() })?;
        chunk.map_err(|error| ClientError::transport(&self.url, &error))
    }
}

fn path(route: &str, id: CollectionId) -> String {
    route.replace("{id}", &id.to_string())
}
