//! The flags of a new guest link, for a video, a collection or a stream.

use std::path::PathBuf;

use clap::Args;
use jiff::Timestamp;
use triton_api::rest::share::NewShareLink;

use super::video_edit_command::NewTime;
use crate::{failure::Failure, password_input, quantities};

#[derive(Debug, Args)]
pub(crate) struct LinkFlags {
    /// A name for the link, such as the person who gets it
    #[arg(long)]
    name: Option<String>,
    /// Time until the link expires, such as 12h or 7d, or `never`
    #[arg(long, value_name = "TIME", default_value = "14d", value_parser = end)]
    expires: NewTime,
    /// File with a password for the link. It is refused if everybody can watch without the link [default: no password]
    #[arg(long, value_name = "FILE")]
    password_file: Option<PathBuf>,
    /// Let the guests download
    #[arg(long)]
    download: bool,
}

impl LinkFlags {
    pub(crate) fn into_link(self) -> Result<NewShareLink, Failure> {
        let password = self.password_file.map(|file| password_input::read(Some(&file), "")).transpose()?;
        Ok(NewShareLink { name: self.name, expires_at: self.expires.0, password, download: self.download })
    }
}

fn end(text: &str) -> Result<NewTime, String> {
    let time = (text != "never").then(|| quantities::duration(text)).transpose()?;
    Ok(NewTime(time.map(|time| Timestamp::now() + time)))
}
