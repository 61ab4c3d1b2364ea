//! A typed client of one storage node.

use std::{ops::Range, time::Duration};

use bytes::Bytes;
use futures_util::{Stream, TryStreamExt};
use http::{HeaderMap, HeaderName, HeaderValue, Method, header};
use serde::Serialize;
use triton_api::{
    BlobHash, BlobKey, Epoch, NodeId, NodeUrl, Page, PartitionId,
    rest::{
        layout::{LayoutNode, LayoutRecord},
        storage::{
            BACKGROUND_HEADER, BLOCK_SUMS_HEADER, BlobReceipt, CONTACT_HEADER, Contact, EPOCH_HEADER, HASH_HEADER,
            InventoryEntry, NODE_HEADER, NodeInfo, Orphan, OrphanReport, OrphanRequest, PEER_HEADER, PartitionDigest,
            PullReport, PullRequest, ReleaseReport, ReleaseRequest, Tombstone, TombstoneDigest, Watermark,
            batch::{BatchRead, ConfirmReport, ConfirmRequest},
            route,
        },
    },
};

use crate::{CALL_TIMEOUT, Caller, ClientError};

const BACKGROUND: HeaderName = HeaderName::from_static(BACKGROUND_HEADER);
/// Time limit for sending a blob and making it durable.
const PUT_TIMEOUT: Duration = Duration::from_secs(60);
/// Time limit for the next data while a blob is read.
const READ_TIMEOUT: Duration = Duration::from_secs(15);
/// Maximum number of entries per inventory page.
const INVENTORY_ENTRIES_MAX: u16 = 1000;
/// Time limit for one step of a pull or a release.
const STEP_TIMEOUT: Duration = Duration::from_secs(120);

/// A client of one storage node.
#[derive(Debug, Clone)]
pub struct NodeClient {
    caller: Caller,
    url: NodeUrl,
    is_background: bool,
}

/// A blob or a part of it that is being received.
#[derive(Debug)]
pub struct BlobRead {
    /// The hash of the whole blob.
    pub hash: BlobHash,
    /// The length of the whole blob in bytes.
    pub total_bytes: u64,
    /// The length of this response's body in bytes.
    pub len_bytes: u64,
    /// The sum of the block sums. `None` if the response is partial or the node sent none.
    pub block_sums: Option<u32>,
    url: String,
    response: reqwest::Response,
}

impl BlobRead {
    /// The bytes. If the response ends before the declared length, the stream returns an error.
    pub fn into_stream(self) -> impl Stream<Item = Result<Bytes, ClientError>> + Send + 'static {
        let url = self.url;
        self.response.bytes_stream().map_err(move |error| ClientError::transport(&url, &error))
    }
}

impl NodeClient {
    /// Creates a client of the node at `url`, without TLS. For a node of a layout, use [`Self::of`].
    pub fn new(caller: Caller, url: NodeUrl) -> Self {
        Self { caller: Caller { is_for_node: true, ..caller }, url, is_background: false }
    }

    /// Creates a client that reaches the node as the layout says. Another node at its address answers only [`Self::info`].
    pub fn of(caller: &Caller, node: &LayoutNode) -> Self {
        Self::new(caller.clone(), node.url.clone()).with_tls(node.tls).with_header(NODE_HEADER, node.id.to_string())
    }

    /// The same client for calls of another node. With its uptime, the called node checks its own age.
    #[must_use]
    pub fn sent_by(self, peer: NodeId, uptime_seconds: i64) -> Self {
        self.with_header(PEER_HEADER, format!("{peer} {uptime_seconds}"))
    }

    /// Also reminds the called node of their last contact, which it may have lost with a snapshot.
    #[must_use]
    pub fn with_contact(self, contact: Option<Contact>) -> Self {
        let Some(contact) = contact else { return self };
        self.with_header(CONTACT_HEADER, serde_json::json!(contact).to_string())
    }

    fn with_header(mut self, name: &'static str, value: String) -> Self {
        let added = HeaderValue::try_from(value).ok().map(|value| (HeaderName::from_static(name), value));
        self.caller.headers = self.caller.headers.iter().cloned().chain(added).collect();
        self
    }

    /// The same client with or without TLS. With TLS, it never falls back to plain requests.
    #[must_use]
    pub fn with_tls(mut self, tls: bool) -> Self {
        self.caller.uses_node_tls = tls;
        self
    }

    /// The same client for background reads, which are throttled while there are viewers.
    #[must_use]
    pub fn in_background(self) -> Self {
        Self { is_background: true, ..self }
    }

    fn blob_url(&self, key: &BlobKey) -> String {
        self.url.join(&format!("{}{key}", route::BLOB_PREFIX))
    }

    /// Stores a blob. Returns when it is durable on the node. The node refuses content with another hash.
    pub async fn put(
        &self,
        key: &BlobKey,
        hash: BlobHash,
        content: Bytes,
        epoch: Epoch,
    ) -> Result<BlobReceipt, ClientError> {
        let url = self.blob_url(key);
        let request = self
            .caller
            .request(Method::PUT, &url)
            .timeout(PUT_TIMEOUT)
            .header(EPOCH_HEADER, epoch.get())
            .header(HASH_HEADER, hash.to_string())
            .body(content);
        self.caller.json(&url, request).await
    }

    /// The headers of a read: the range and the background flag.
    fn read_headers(&self, part: Option<Range<u64>>) -> HeaderMap {
        let part = part.map(|part| format!("bytes={}-{}", part.start, part.end.saturating_sub(1)));
        let part = part.and_then(|part| HeaderValue::try_from(part).ok());
        let mut headers = HeaderMap::new();
        headers.extend(part.map(|part| (header::RANGE, part)));
        headers.extend(self.is_background.then_some((BACKGROUND, HeaderValue::from_static("1"))));
        headers
    }

    /// Starts reading a blob or a part of it. Returns when the headers of the response have arrived.
    pub async fn get(&self, key: &BlobKey, part: Option<Range<u64>>) -> Result<BlobRead, ClientError> {
        let url = self.blob_url(key);
        let request = self.caller.request(Method::GET, &url).headers(self.read_headers(part));
        let sent = tokio::time::timeout(READ_TIMEOUT, self.caller.send(&url, request)).await;
        let response = sent.map_err(|_| ClientError::Timeout { url: url.clone() })??;
        let unexpected = || ClientError::Unexpected { url: url.clone(), status: response.status() };
        let text = |name: HeaderName| response.headers().get(name).and_then(|value| value.to_str().ok());
        let hash = text(header::ETAG).and_then(|tag| tag.trim_matches('"').parse().ok()).ok_or_else(unexpected)?;
        let len_bytes = text(header::CONTENT_LENGTH).and_then(|len| len.parse().ok()).ok_or_else(unexpected)?;
        let total_bytes = match text(header::CONTENT_RANGE) {
            Some(range) => range.rsplit('/').next().and_then(|total| total.parse().ok()).ok_or_else(unexpected)?,
            None => len_bytes,
        };
        let block_sums = text(HeaderName::from_static(BLOCK_SUMS_HEADER));
        let block_sums = block_sums.and_then(|sums| u32::from_str_radix(sums, 16).ok());
        Ok(BlobRead { hash, total_bytes, len_bytes, block_sums, url, response })
    }

    /// The hash and length of a blob.
    ///
    /// # Errors
    /// Returns a problem of the type `NotFound` if the node has no copy, and `Gone` if the blob was deleted.
    pub async fn head(&self, key: &BlobKey) -> Result<(BlobHash, u64), ClientError> {
        let url = self.blob_url(key);
        let request = self.caller.request(Method::HEAD, &url).timeout(CALL_TIMEOUT);
        let response = self.caller.send(&url, request).await?;
        let text = |name: header::HeaderName| response.headers().get(name).and_then(|value| value.to_str().ok());
        let hash = text(header::ETAG).and_then(|tag| tag.trim_matches('"').parse().ok());
        let len_bytes = text(header::CONTENT_LENGTH).and_then(|len| len.parse().ok());
        match (hash, len_bytes) {
            (Some(hash), Some(len_bytes)) => Ok((hash, len_bytes)),
            _ => Err(ClientError::Unexpected { url, status: response.status() }),
        }
    }

    /// Deletes a blob and leaves a tombstone. Succeeds if the blob does not exist.
    pub async fn delete(&self, key: &BlobKey, epoch: Epoch) -> Result<(), ClientError> {
        let url = self.blob_url(key);
        let request = self.caller.request(Method::DELETE, &url).timeout(CALL_TIMEOUT).header(EPOCH_HEADER, epoch.get());
        self.caller.send(&url, request).await.map(drop)
    }

    /// Digests of all partitions that have blobs or tombstones on the node.
    pub async fn partitions(&self) -> Result<Vec<PartitionDigest>, ClientError> {
        let url = self.url.join(route::PARTITIONS);
        let request = self.caller.request(Method::GET, &url).timeout(STEP_TIMEOUT);
        let page: Page<PartitionDigest> = self.caller.json(&url, request).await?;
        Ok(page.items)
    }

    /// One page of a partition's inventory, sorted by key.
    pub async fn inventory(
        &self,
        partition: PartitionId,
        cursor: Option<&str>,
    ) -> Result<Page<InventoryEntry>, ClientError> {
        Ok(self.inventory_page(partition, cursor, INVENTORY_ENTRIES_MAX).await?.0)
    }

    /// One page with at most `limit` entries, and the id of the node that has answered. Nodes before 0.5.0 send no id.
    pub async fn inventory_page(
        &self,
        partition: PartitionId,
        cursor: Option<&str>,
        limit: u16,
    ) -> Result<(Page<InventoryEntry>, Option<NodeId>), ClientError> {
        let url = self.url.join(&page_path(&partition_path(route::PARTITION, partition), Some(limit), cursor));
        let request = self.caller.request(Method::GET, &url).timeout(STEP_TIMEOUT);
        let response = self.caller.send(&url, request).await?;
        let id = response.headers().get(NODE_HEADER).and_then(|id| id.to_str().ok()?.parse().ok());
        Ok((Caller::body(&url, response).await?, id))
    }

    /// Starts reading several blobs. The API document of the node describes the format of the bytes.
    pub async fn read_batch(
        &self,
        partition: PartitionId,
        batch: &BatchRead,
    ) -> Result<impl Stream<Item = Result<Bytes, ClientError>> + Send + use<>, ClientError> {
        let url = self.url.join(&partition_path(route::READ, partition));
        let request = self.caller.request(Method::POST, &url).json(batch);
        let sent = tokio::time::timeout(READ_TIMEOUT, self.caller.send(&url, request)).await;
        let response = sent.map_err(|_| ClientError::Timeout { url: url.clone() })??;
        Ok(response.bytes_stream().map_err(move |error| ClientError::transport(&url, &error)))
    }

    /// Asks which of these blobs are durable on the node.
    pub async fn confirm(&self, partition: PartitionId, blobs: &ConfirmRequest) -> Result<ConfirmReport, ClientError> {
        self.step(route::CONFIRM, partition, blobs).await
    }

    /// Digests of the tombstones of every partition that has some.
    pub async fn tombstone_digests(&self) -> Result<Vec<TombstoneDigest>, ClientError> {
        let url = self.url.join(route::TOMBSTONES);
        let request = self.caller.request(Method::GET, &url).timeout(CALL_TIMEOUT);
        let page: Page<TombstoneDigest> = self.caller.json(&url, request).await?;
        Ok(page.items)
    }

    /// One page of a partition's tombstones, sorted by key.
    pub async fn tombstones(
        &self,
        partition: PartitionId,
        cursor: Option<&str>,
    ) -> Result<Page<Tombstone>, ClientError> {
        self.page_of(&partition_path(route::PARTITION_TOMBSTONES, partition), cursor).await
    }

    /// One page of the orphans on the node.
    pub async fn orphans(&self, cursor: Option<&str>) -> Result<Page<Orphan>, ClientError> {
        self.page_of(route::ORPHANS, cursor).await
    }

    /// Asks the node to move blobs to its orphans.
    pub async fn collect_orphans(&self, orphans: &OrphanRequest) -> Result<OrphanReport, ClientError> {
        self.post(route::ORPHANS_COLLECT, orphans).await
    }

    /// Asks the node to restore orphans.
    pub async fn restore_orphans(&self, orphans: &OrphanRequest) -> Result<OrphanReport, ClientError> {
        self.post(route::ORPHANS_RESTORE, orphans).await
    }

    async fn page_of<T: serde::de::DeserializeOwned>(
        &self,
        path: &str,
        cursor: Option<&str>,
    ) -> Result<Page<T>, ClientError> {
        // The signature covers the query, so the query must be part of the URL before signing.
        let url = self.url.join(&page_path(path, None, cursor));
        let request = self.caller.request(Method::GET, &url).timeout(STEP_TIMEOUT);
        self.caller.json(&url, request).await
    }

    /// Asks the node to copy missing blobs of a partition from another replica, in one bounded step.
    pub async fn pull(&self, partition: PartitionId, pull: &PullRequest) -> Result<PullReport, ClientError> {
        self.step(route::PULL, partition, pull).await
    }

    /// Asks the node to delete its copies of a partition that it no longer stores.
    pub async fn release(
        &self,
        partition: PartitionId,
        release: &ReleaseRequest,
    ) -> Result<ReleaseReport, ClientError> {
        self.step(route::RELEASE, partition, release).await
    }

    async fn step<T: serde::de::DeserializeOwned>(
        &self,
        route: &str,
        partition: PartitionId,
        body: &(impl Serialize + Sync),
    ) -> Result<T, ClientError> {
        self.post(&route.replace("{partition}", &partition.to_string()), body).await
    }

    async fn post<T: serde::de::DeserializeOwned>(
        &self,
        path: &str,
        body: &(impl Serialize + Sync),
    ) -> Result<T, ClientError> {
        let url = self.url.join(path);
        let request = self.caller.request(Method::POST, &url).timeout(STEP_TIMEOUT).json(body);
        self.caller.json(&url, request).await
    }

    /// The layout that the node knows.
    pub async fn layout(&self) -> Result<Option<LayoutRecord>, ClientError> {
        let url = self.url.join(route::LAYOUT);
        let request = self.caller.request(Method::GET, &url).timeout(CALL_TIMEOUT);
        match self.caller.json(&url, request).await {
            Ok(layout) => Ok(Some(layout)),
            Err(error) if error.is_not_found() => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Sends the layout to the node. Fails with 409 if the node knows a newer one.
    pub async fn put_layout(&self, layout: &LayoutRecord) -> Result<(), ClientError> {
        let url = self.url.join(route::LAYOUT);
        let request = self.caller.request(Method::PUT, &url).timeout(CALL_TIMEOUT).json(layout);
        self.caller.send(&url, request).await.map(drop)
    }

    /// Sends a watermark to the node.
    pub async fn put_watermark(&self, watermark: &Watermark) -> Result<(), ClientError> {
        let url = self.url.join(route::WATERMARK);
        let request = self.caller.request(Method::PUT, &url).timeout(CALL_TIMEOUT).json(watermark);
        self.caller.send(&url, request).await.map(drop)
    }

    /// The node's description of itself.
    pub async fn info(&self) -> Result<NodeInfo, ClientError> {
        let url = self.url.join(route::NODE);
        let request = self.caller.request(Method::GET, &url).timeout(CALL_TIMEOUT);
        self.caller.json(&url, request).await
    }
}

fn partition_path(route: &str, partition: PartitionId) -> String {
    route.replace("{partition}", &partition.to_string())
}

fn page_path(path: &str, limit: Option<u16>, cursor: Option<&str>) -> String {
    let mut query = url::form_urlencoded::Serializer::new(String::new());
    query.extend_pairs(limit.map(|limit| ("limit", limit.to_string())));
    query.extend_pairs(cursor.map(|cursor| ("cursor", cursor)));
    match query.finish() {
        query if query.is_empty() => path.to_owned(),
        query => format!("{path}?{query}"),
    }
}
