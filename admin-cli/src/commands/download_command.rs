//! `tritonctl video download` and `tritonctl collection download`.

use std::{
    fs::Permissions,
    io::{self, Write},
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
};

use clap::Args;
use serde_json::json;
use triton_api::{
    VideoId,
    rest::{library::DOWNLOAD_SELECTION_MAX, video::DownloadQuality},
};
use triton_client::Download;

use crate::{connection::Session, failure::Failure, progress_bar, quantities, table::plain};

/// Maximum number of files with the same name in one folder.
const NAMESAKES_MAX: u32 = 10_000;
/// File systems allow 255 bytes. The rest is for a number and the extension.
const STEM_BYTES_MAX: usize = 220;

#[derive(Debug, Args)]
pub(crate) struct DownloadCommand {
    /// The videos
    #[arg(required = true, value_name = "ID", value_parser = quantities::id::<VideoId>)]
    ids: Vec<VideoId>,
    /// Download one ZIP file with all of them. An --output that ends with .zip does so, too
    #[arg(long)]
    zip: bool,
    /// Download videos with their cuts, as viewers get them
    #[arg(long, conflicts_with = "zip")]
    cut: bool,
    #[command(flatten)]
    target: Target,
}

#[derive(Debug, Args)]
pub(crate) struct Target {
    /// An existing folder, a new file, or `-` for standard output. No file is ever replaced
    #[arg(short, long, value_name = "PATH", default_value = ".")]
    output: PathBuf,
    /// `best` or a largest size such as 720p for MP4, `audio` for M4A, or `original` [default: the original if you may have it, or else best]
    #[arg(long)]
    pub(crate) quality: Option<DownloadQuality>,
}

pub(crate) async fn run(
    session: &Session,
    DownloadCommand { ids, zip, cut, target }: DownloadCommand,
) -> Result<(), Failure> {
    let is_folder = target.output.is_dir();
    if zip || (!is_folder && target.output.extension().is_some_and(|extension| extension == "zip")) {
        if cut {
            return Err(Failure::Usage("--cut does not work with a ZIP file.".to_owned()));
        }
        if ids.len() > DOWNLOAD_SELECTION_MAX {
            return Err(Failure::Usage(format!("A ZIP file can have at most {DOWNLOAD_SELECTION_MAX} chosen videos.")));
        }
        return target.save(session, session.client.download_videos(&ids, target.quality).await?).await;
    }
    if ids.len() > 1 && !is_folder {
        return Err(Failure::Usage(
            "For several videos, --output must be an existing folder. Or add --zip.".to_owned(),
        ));
    }
    for id in ids {
        target.save(session, session.client.download_video(id, target.quality, cut).await?).await?;
    }
    Ok(())
}

impl Target {
    /// The file gets its name when it is complete.
    pub(crate) async fn save(&self, session: &Session, mut download: Download) -> Result<(), Failure> {
        let output = &self.output;
        if output == Path::new("-") {
            return copy(&mut download, &mut io::stdout(), Failure::from).await.map(drop);
        }
        let unwritable = |error: io::Error| Failure::Failed(format!("Cannot write to {}: {error}.", output.display()));
        let (folder, paths): (&Path, Box<dyn Iterator<Item = PathBuf>>) = if output.is_dir() {
            (output, Box::new(names(&download.file_name().unwrap_or_default()).map(|name| output.join(name))))
        } else if output.exists() {
            return Err(Failure::Usage(format!("{} exists already. Choose another name.", output.display())));
        } else {
            (output.parent().unwrap_or(output), Box::new([output.clone()].into_iter()))
        };
        let mut draft = tempfile::Builder::new()
            .permissions(Permissions::from_mode(0o666))
            .tempfile_in(folder)
            .map_err(unwritable)?;
        let len_bytes = copy(&mut download, &mut draft, unwritable).await?;
        let path = paths.into_iter().find(|path| path.symlink_metadata().is_err());
        let path = path.ok_or_else(|| unwritable(io::ErrorKind::AlreadyExists.into()))?;
        publish(draft, &path).map_err(unwritable)?;
        let path = path.to_string_lossy();
        session.output.show(&json!({"path": path, "len_bytes": len_bytes}), |_| plain(&path))
    }
}

/// Names the file, and replaces no other one.
fn publish(draft: tempfile::NamedTempFile, path: &Path) -> io::Result<()> {
    let Err(failed) = draft.persist_noclobber(path) else { return Ok(()) };
    // On a stick without hard links, an empty file has to reserve the name.
    std::fs::File::create_new(path)?;
    failed.file.persist(path)?;
    Ok(())
}

async fn copy(
    download: &mut Download,
    to: &mut impl Write,
    failure: impl Fn(io::Error) -> Failure,
) -> Result<u64, Failure> {
    let bar =
        progress_bar::transfer(download.len_bytes().unwrap_or_default(), &download.file_name().unwrap_or_default());
    while let Some(chunk) = download.chunk().await? {
        to.write_all(&chunk).map_err(&failure)?;
        bar.inc(chunk.len() as u64);
    }
    to.flush().map_err(failure)?;
    let len_bytes = bar.position();
    bar.finish_and_clear();
    Ok(len_bytes)
}

/// `a.mp4`, `a (2).mp4` and so on. Uploaders choose the names, so these cannot be paths or hidden files.
pub fn names(suggested: &str) -> impl Iterator<Item = String> + use<> {
    let name = suggested.replace(|letter: char| letter.is_control() || matches!(letter, '/' | '\\'), "_");
    let name = Some(name.trim_start_matches(['.', '-'])).filter(|name| !name.is_empty()).unwrap_or("video");
    let (stem, extension) = name.split_at(name.rfind('.').filter(|dot| name.len() - dot < 10).unwrap_or(name.len()));
    let (stem, extension) = (stem[..stem.floor_char_boundary(STEM_BYTES_MAX)].to_owned(), extension.to_owned());
    (1..=NAMESAKES_MAX)
        .map(move |n| if n == 1 { format!("{stem}{extension}") } else { format!("{stem} ({n}){extension}") })
}
