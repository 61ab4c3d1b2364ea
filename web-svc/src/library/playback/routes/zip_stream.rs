//! Writes videos into a ZIP file while the client reads it. Memory holds one piece of one file.

use std::{
    collections::HashSet,
    io::{self, Write},
    sync::mpsc,
};

use bytes::Bytes;
use futures_util::{
    Stream, StreamExt as _, TryStreamExt as _,
    stream::{self, BoxStream},
};
use jiff::{Timestamp, tz::TimeZone};
use triton_api::VideoId;
use triton_http::ApiError;
use triton_records::VideoRecord;
use triton_ring::RingError;
use zip::{
    CompressionMethod, DateTime, ZipWriter,
    write::{SimpleFileOptions, StreamWriter},
};

use crate::{
    base::http::attachment::plain_name,
    library::{Library, access::Downloader, playback::download_file::DownloadFile},
};

/// The bytes of a ZIP file with these videos. It breaks off if the downloader loses the right to one that is still to come,
/// so that nobody takes it for complete.
pub(super) fn zip(
    app: Library,
    downloader: Downloader,
    ids: Vec<VideoId>,
    is_numbered: bool,
) -> impl Stream<Item = io::Result<Bytes>> + Send {
    let digits = is_numbered.then(|| ids.len().to_string().len().max(2));
    pieces(Archive { names: Names { digits, taken: HashSet::new() }, ..Archive::new(app, downloader, ids) })
}

/// Like [`zip`], but the file begins with these names and contents, and has the videos in a folder.
pub(crate) fn zip_with_documents(
    app: Library,
    downloader: Downloader,
    documents: Vec<(String, Vec<u8>)>,
    ids: Vec<VideoId>,
) -> impl Stream<Item = io::Result<Bytes>> + Send {
    pieces(Archive { documents: documents.into_iter(), folder: "videos/", ..Archive::new(app, downloader, ids) })
}

fn pieces(archive: Archive) -> impl Stream<Item = io::Result<Bytes>> + Send {
    let pieces =
        stream::try_unfold(
            archive,
            |mut archive| async move { Ok(archive.next().await?.map(|piece| (piece, archive))) },
        );
    pieces.inspect_err(|error: &io::Error| tracing::warn!(%error, "a ZIP file breaks off"))
}

struct Archive {
    app: Library,
    downloader: Downloader,
    documents: std::vec::IntoIter<(String, Vec<u8>)>,
    waiting: std::vec::IntoIter<VideoId>,
    /// The beginning of the paths of the videos.
    folder: &'static str,
    names: Names,
    /// The rest of the current file.
    file: BoxStream<'static, Result<Bytes, RingError>>,
    /// `None` after the end.
    writer: Option<ZipWriter<StreamWriter<Output>>>,
    output: mpsc::Receiver<Bytes>,
}

impl Archive {
    fn new(app: Library, downloader: Downloader, ids: Vec<VideoId>) -> Self {
        let (sender, output) = mpsc::channel();
        Self {
            app,
            downloader,
            documents: Vec::new().into_iter(),
            waiting: ids.into_iter(),
            folder: "",
            names: Names { digits: None, taken: HashSet::new() },
            file: stream::empty().boxed(),
            writer: Some(ZipWriter::new_stream(Output(sender))),
            output,
        }
    }

    async fn next(&mut self) -> io::Result<Option<Bytes>> {
        loop {
            if let Ok(piece) = self.output.try_recv() {
                return Ok(Some(piece));
            }
            let Some(writer) = &mut self.writer else { return Ok(None) };
            if let Some(piece) = self.file.try_next().await.map_err(io::Error::other)? {
                writer.write_all(&piece)?;
            } else if let Some((name, content)) = self.documents.next() {
                writer.start_file(name, options(self.app.now(), content.len() as u64))?;
                writer.write_all(&content)?;
            } else if let Some(id) = self.waiting.next() {
                let opened = open(&self.app, &self.downloader, id).await.unwrap_or_else(|error| {
                    tracing::warn!(video.id = %id, ?error, "cannot open a video for a ZIP file");
                    None
                });
                let (video, file) =
                    opened.ok_or_else(|| io::Error::other(format!("the video {id} can no longer be downloaded")))?;
                let path = format!("{}{}", self.folder, self.names.of(&video, &file));
                writer.start_file(path, options(video.recorded_at.unwrap_or(video.created_at), file.len_bytes))?;
                self.file = file.read(self.app.ring.clone(), 0..file.len_bytes);
            } else if let Some(writer) = self.writer.take() {
                writer.finish()?;
            }
        }
    }
}

async fn open(
    app: &Library,
    downloader: &Downloader,
    id: VideoId,
) -> Result<Option<(VideoRecord, DownloadFile)>, ApiError> {
    let Some((video, choice)) = downloader.permitted(app, id).await? else { return Ok(None) };
    let file = DownloadFile::open(app, &video, &choice).await?;
    Ok(Some((video, file)))
}

/// Passes on what the writer produces.
struct Output(mpsc::Sender<Bytes>);

impl Write for Output {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        // Without a receiver, the client has left.
        self.0.send(Bytes::copy_from_slice(bytes)).ok();
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Videos are compressed already.
fn options(time: Timestamp, len_bytes: u64) -> SimpleFileOptions {
    let time = TimeZone::UTC.to_datetime(time);
    let [month, day, hour, minute, second] =
        [time.month(), time.day(), time.hour(), time.minute(), time.second()].map(i8::unsigned_abs);
    let time =
        DateTime::from_date_and_time(time.year().unsigned_abs(), month, day, hour, minute, second).unwrap_or_default();
    let is_large = len_bytes >= u64::from(u32::MAX);
    SimpleFileOptions::default()
        .compression_method(CompressionMethod::Stored)
        .last_modified_time(time)
        .large_file(is_large)
}

/// Names files after their titles. No two names differ only in case, which many file systems ignore.
pub struct Names {
    /// The length of the number before each name, if there is one.
    pub digits: Option<usize>,
    pub taken: HashSet<String>,
}

impl Names {
    pub fn of(&mut self, video: &VideoRecord, file: &DownloadFile) -> String {
        let is_extension =
            |text: &&str| (1..=5).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_alphanumeric());
        let extension = file.name.rsplit_once('.').map(|(_, extension)| extension).filter(is_extension);
        let extension = extension.map_or_default(|extension| format!(".{extension}"));
        let number = self.digits.map_or_default(|digits| format!("{:0digits$} ", self.taken.len() + 1));
        let stem = format!("{number}{}", plain_name(&title_with_origin(video)));
        let (mut name, mut copy) = (format!("{stem}{extension}"), 1);
        while !self.taken.insert(name.to_lowercase()) {
            copy += 1;
            name = format!("{stem} ({copy}){extension}");
        }
        name
    }
}

/// Phones give files names such as "IMG 0042", so hand-ins also name their assignment and their sender.
fn title_with_origin(video: &VideoRecord) -> String {
    let Some(hand_in) = &video.hand_in else { return video.title.clone() };
    let mark = if hand_in.sender.is_some() { "" } else { "(not signed in) " };
    let sender = hand_in.from.as_ref().map(|name| format!("{mark}{name}"));
    let parts = [hand_in.assignment.as_deref(), sender.as_deref(), Some(video.title.as_str())];
    parts.into_iter().flatten().collect::<Vec<_>>().join(" - ")
}
