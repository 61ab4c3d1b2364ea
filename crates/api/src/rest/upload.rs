//! Resumable uploads: constants of the tus protocol 1.0.0 (<https://tus.io/protocols/resumable-upload>).

/// Paths of the upload API.
pub mod route {
    /// Create an upload.
    pub const UPLOADS: &str = "/api/v1/uploads";
    /// One upload. Its id becomes the video's id.
    pub const UPLOAD: &str = "/api/v1/uploads/{id}";
    /// The video of an upload.
    pub const UPLOAD_VIDEO: &str = "/api/v1/uploads/{id}/video";
}

/// The beginning of the error for a form whose only fault is the missing file. It is the same in all releases, and
/// `tritonctl` up to 0.5.0 relies on it.
pub const MISSING_FILE: &str = "The form has no field `file`";

/// The protocol version.
pub const TUS_VERSION: &str = "1.0.0";
/// The supported protocol extensions.
pub const TUS_EXTENSIONS: &str =
    "creation,creation-defer-length,creation-with-upload,checksum,expiration,termination,concatenation";
/// The supported algorithms for `Upload-Checksum`.
pub const TUS_CHECKSUM_ALGORITHMS: &str = "sha1,sha256";
/// The media type of a chunk.
pub const OFFSET_OCTET_STREAM: &str = "application/offset+octet-stream";

/// Maximum length of `Upload-Metadata`, in bytes. It is enough for the longest description.
pub const METADATA_BYTES_MAX: usize = 64 * 1024;
/// Maximum number of partial uploads in a final upload.
pub const CONCAT_UPLOADS_MAX: usize = 100;
/// Maximum length of a chunk with a checksum, in bytes. The chunk is stored separately until its checksum has been
/// verified.
pub const CHECKED_CHUNK_BYTES_MAX: u64 = 1024 * 1024 * 1024;

/// The headers of the protocol.
pub mod header {
    /// The protocol version of the client or server.
    pub const TUS_RESUMABLE: &str = "tus-resumable";
    /// The versions that the server supports.
    pub const TUS_VERSION: &str = "tus-version";
    /// The extensions that the server supports.
    pub const TUS_EXTENSION: &str = "tus-extension";
    /// The maximum size of an upload.
    pub const TUS_MAX_SIZE: &str = "tus-max-size";
    /// The supported checksum algorithms.
    pub const TUS_CHECKSUM_ALGORITHM: &str = "tus-checksum-algorithm";
    /// The number of bytes that the server has received.
    pub const UPLOAD_OFFSET: &str = "upload-offset";
    /// The total size of the upload in bytes.
    pub const UPLOAD_LENGTH: &str = "upload-length";
    /// `1` if the size follows in a later request.
    pub const UPLOAD_DEFER_LENGTH: &str = "upload-defer-length";
    /// Pairs of names and base64 values.
    pub const UPLOAD_METADATA: &str = "upload-metadata";
    /// The time at which an incomplete upload is deleted.
    pub const UPLOAD_EXPIRES: &str = "upload-expires";
    /// The checksum of the chunk in this request.
    pub const UPLOAD_CHECKSUM: &str = "upload-checksum";
    /// `partial`, or `final;` with the URLs of the partial uploads.
    pub const UPLOAD_CONCAT: &str = "upload-concat";
    /// The intended method, for environments that do not support it.
    pub const METHOD_OVERRIDE: &str = "x-http-method-override";
}
