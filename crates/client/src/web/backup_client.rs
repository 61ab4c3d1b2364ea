//! The calls of the web service's client for backups and restores.

use std::time::Duration;

use bytes::Bytes;
use futures_util::{Stream, TryStreamExt as _};
use http::{Method, header::CONTENT_TYPE};
use reqwest::Response;
use triton_api::{
    BlobHash, BlobKey, metadata,
    rest::{
        backup::{BackupQuery, BlobQuery, BlobSum, Installation, LastBackup, Restore, RestoreQuery, Restored, route},
        storage::HASH_HEADER,
    },
};

use crate::{
    ClientError, WebClient,
    web::web_client::{ANSWER_TIMEOUT, query_string},
};

/// Time limit for some megabytes on a slow line.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(600);

impl WebClient {
    /// Begins a backup.
    pub async fn begin_backup(&self) -> Result<Installation, ClientError> {
        self.post(route::BACKUPS).await
    }

    /// The records for a backup, which [`MetadataReader`](crate::MetadataReader) reads.
    pub async fn backup_records(
        &self,
        query: BackupQuery,
    ) -> Result<impl Stream<Item = Result<Bytes, ClientError>> + Send + Unpin + 'static, ClientError> {
        let url = format!("{}{}?{}", self.origin, route::RECORDS, query_string(&query));
        let response = self.caller.send(&url, self.caller.request(Method::GET, &url)).await?;
        Ok(response.bytes_stream().map_err(move |error| ClientError::transport(&url, &error)))
    }

    /// A whole blob, in the pieces in which it arrived. Its hash is checked.
    pub async fn blob(&self, key: BlobKey) -> Result<(BlobSum, Vec<Bytes>), ClientError> {
        let url = self.blob_url(&key);
        let request = self.caller.request(Method::GET, &url).timeout(TRANSFER_TIMEOUT);
        let mut response = self.caller.send(&url, request).await?;
        let (mut hasher, mut pieces) = (blake3::Hasher::new(), Vec::new());
        while let Some(piece) = response.chunk().await.map_err(|error| ClientError::transport(&url, &error))? {
            hasher.update(&piece);
            pieces.push(piece);
        }
        let sum = BlobSum { key, len_bytes: hasher.count(), blake3: hasher.finalize().into() };
        if hash_of(&response) != Some(sum.blake3) {
            return Err(ClientError::Unexpected { url, status: response.status() });
        }
        Ok((sum, pieces))
    }

    /// Returns true if the installation has this blob with this content.
    pub async fn has_blob(&self, sum: &BlobSum) -> bool {
        let url = self.blob_url(&sum.key);
        let response = self.caller.send(&url, self.caller.request(Method::HEAD, &url).timeout(ANSWER_TIMEOUT)).await;
        response.is_ok_and(|response| hash_of(&response) == Some(sum.blake3))
    }

    /// Reports a complete backup.
    pub async fn report_backup(&self, backup: &LastBackup) -> Result<LastBackup, ClientError> {
        self.call(Method::PUT, route::LAST, Some(backup)).await
    }

    /// Begins or continues a restore.
    pub async fn begin_restore(&self, query: RestoreQuery) -> Result<Restore, ClientError> {
        self.call(Method::PUT, &format!("{}?{}", route::RESTORE, query_string(&query)), None::<&()>).await
    }

    /// Restores blobs. `batch` is a line with the JSON list of their [`BlobSum`]s, followed by their contents.
    pub async fn restore_blobs(&self, query: RestoreQuery, batch: Bytes) -> Result<(), ClientError> {
        let url = format!("{}{}?{}", self.origin, route::RESTORE_BLOBS, query_string(&query));
        let request = self.caller.request(Method::POST, &url).header(CONTENT_TYPE, "application/octet-stream");
        self.caller.send(&url, request.timeout(TRANSFER_TIMEOUT).body(batch)).await.map(drop)
    }

    /// Restores the records in a file with this hash, and ends the restore.
    pub async fn restore_records(
        &self,
        query: RestoreQuery,
        file: reqwest::Body,
        hash: BlobHash,
    ) -> Result<Restored, ClientError> {
        let url = format!("{}{}?{}", self.origin, route::RESTORE_RECORDS, query_string(&query));
        // There is no total time limit, because every record is checked and written.
        let request = self.caller.request(Method::POST, &url).header(CONTENT_TYPE, metadata::MEDIA_TYPE);
        self.caller.json(&url, request.header(HASH_HEADER, hash.to_string()).body(file)).await
    }

    fn blob_url(&self, key: &BlobKey) -> String {
        format!("{}{}?{}", self.origin, route::BLOB, query_string(&BlobQuery { key: key.clone() }))
    }
}

fn hash_of(response: &Response) -> Option<BlobHash> {
    response.headers().get(HASH_HEADER)?.to_str().ok()?.parse().ok()
}
