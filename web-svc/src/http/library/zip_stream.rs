//! Writes originals into a ZIP file while the client reads it. Memory holds one piece of one file.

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
use jiff::tz::TimeZone;
use triton_api::VideoId;
use triton_metadata::records::VideoRecord;
use triton_ring::RingError;
use zip::{
    CompressionMethod, DateTime, ZipWriter,
    write::{SimpleFileOptions, StreamWriter},
};

use crate::{access::Downloader, app::App, playback::download_file::DownloadFile};

/// The maximum length of a name without its number and extension, in bytes. File systems allow 255.
const NAME_BYTES_MAX: usize = 200;
/// Windows reserves these names, with any extension.
const DEVICES: [&str; 4] = ["con", "prn", "aux", "nul"];

/// The bytes of a ZIP file with these videos. It breaks off if the downloader loses the right to one that is still to come,
/// so that nobody takes it for complete.
pub(super) fn zip(
    app: App,
    downloader: Downloader,
    ids: Vec<VideoId>,
    is_numbered: bool,
) -> impl Stream<Item = io::Result<Bytes>> + Send {
    let (sender, output) = mpsc::channel();
    let digits = is_numbered.then(|| ids.len().to_string().len().max(2));
    let archive = Archive {
        app,
        downloader,
        waiting: ids.into_iter(),
        names: Names { digits, taken: HashSet::new() },
        file: stream::empty().boxed(),
        writer: Some(ZipWriter::new_stream(Output(sender))),
        output,
    };
    let pieces =
        stream::try_unfold(
            archive,
            |mut archive| async move { Ok(archive.next().await?.map(|piece| (piece, archive))) },
        );
    pieces.inspect_err(|error: &io::Error| tracing::warn!(%error, "a ZIP file breaks off"))
}

struct Archive {
    app: App,
    downloader: Downloader,
    waiting: std::vec::IntoIter<VideoId>,
    names: Names,
    /// The rest of the current original.
    file: BoxStream<'static, Result<Bytes, RingError>>,
    /// `None` after the end.
    writer: Option<ZipWriter<StreamWriter<Output>>>,
    output: mpsc::Receiver<Bytes>,
}

impl Archive {
    async fn next(&mut self) -> io::Result<Option<Bytes>> {
        loop {
            if let Ok(piece) = self.output.try_recv() {
                return Ok(Some(piece));
            }
            let Some(writer) = &mut self.writer else { return Ok(None) };
            if let Some(piece) = self.file.try_next().await.map_err(io::Error::other)? {
                writer.write_all(&piece)?;
            } else if let Some(id) = self.waiting.next() {
                let video = self.downloader.permitted(&self.app, id).await.ok().flatten();
                let found = video.and_then(|video| Some((DownloadFile::for_viewers(&video)?, video)));
                let (file, video) =
                    found.ok_or_else(|| io::Error::other(format!("the video {id} can no longer be downloaded")))?;
                writer.start_file(self.names.of(&video, &file), options(&video, &file))?;
                self.file = file.read(self.app.ring.clone(), 0..file.len_bytes);
            } else if let Some(writer) = self.writer.take() {
                writer.finish()?;
            }
        }
    }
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
fn options(video: &VideoRecord, file: &DownloadFile) -> SimpleFileOptions {
    let time = TimeZone::UTC.to_datetime(video.recorded_at.unwrap_or(video.created_at));
    let [month, day, hour, minute, second] =
        [time.month(), time.day(), time.hour(), time.minute(), time.second()].map(i8::unsigned_abs);
    let time =
        DateTime::from_date_and_time(time.year().unsigned_abs(), month, day, hour, minute, second).unwrap_or_default();
    let is_large = file.len_bytes >= u64::from(u32::MAX);
    SimpleFileOptions::default()
        .compression_method(CompressionMethod::Stored)
        .last_modified_time(time)
        .large_file(is_large)
}

/// Names files after their titles. No two names differ only in case, which many file systems ignore.
struct Names {
    /// The length of the number before each name, if there is one.
    digits: Option<usize>,
    taken: HashSet<String>,
}

impl Names {
    fn of(&mut self, video: &VideoRecord, file: &DownloadFile) -> String {
        let is_extension =
            |text: &&str| (1..=5).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_alphanumeric());
        let extension = file.name.rsplit_once('.').map(|(_, extension)| extension).filter(is_extension);
        let extension = extension.map(|extension| format!(".{extension}")).unwrap_or_default();
        let number = self.digits.map(|digits| format!("{:0digits$} ", self.taken.len() + 1)).unwrap_or_default();
        let stem = format!("{number}{}", plain_name(&video.title));
        let (mut name, mut copy) = (format!("{stem}{extension}"), 1);
        while !self.taken.insert(name.to_lowercase()) {
            copy += 1;
            name = format!("{stem} ({copy}){extension}");
        }
        name
    }
}

/// A title as a name that all common file systems allow.
pub(super) fn plain_name(title: &str) -> String {
    let name = title.replace(|letter: char| letter.is_control() || r#"<>:"/\|?*"#.contains(letter), "_");
    let name = name.get(..name.floor_char_boundary(NAME_BYTES_MAX)).unwrap_or_default().trim_matches(['.', ' ']);
    if name.is_empty() || DEVICES.contains(&name.to_lowercase().as_str()) {
        format!("_{name}")
    } else {
        name.to_owned()
    }
}

#[cfg(test)]
mod tests {

    use serde_json::json;
    use triton_testkit::patched;

    use super::*;

    #[test]
    fn names_stay_in_the_folder_and_differ() {
        let mut names = Names { digits: None, taken: HashSet::new() };
        for (title, file, name) in [
            ("../../etc/passwd", "a.mp4", "_.._etc_passwd.mp4"),
            ("Why? Übung 1", "a.MOV", "Why_ Übung 1.MOV"),
            ("why: übung 1", "a.mov", "why_ übung 1 (2).mov"),
            ("..", "a./../x", "_"),
            ("NUL", "a.mp4", "_NUL.mp4"),
        ] {
            let video =
                patched(&VideoRecord::uploading(VideoId::generate(), None, file), json!({"title": title.to_owned()}));
            assert_eq!(names.of(&video, &DownloadFile::original(&video)), name);
        }
    }
}
