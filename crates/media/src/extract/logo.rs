//! Makes the logo of the site, and the pictures of channels.

use std::path::Path;

use bytes::Bytes;
use tokio_util::sync::CancellationToken;

use super::{chosen_poster::picture_error, poster::read_image};
use crate::{Pipeline, encode::video_input::InputContext, error::PipelineError};

const OPERATION: &str = "make the picture smaller";
const OUTPUT_FILE: &str = "small";
/// The width and the height of an avatar, in pixels. Such a photo has about 10 KB.
const AVATAR_SIDE: u32 = 192;
/// The maximum width and height, in pixels.
const SIDE_MAX: u32 = 512;
/// With four bytes per pixel, even a picture that does not compress has only about 200 KB.
const PIXELS_MAX: u32 = 224 * 224;

/// A small PNG picture that contains nothing but pixels.
#[derive(Debug, Clone)]
pub struct Logo {
    /// The file.
    pub png: Bytes,
    /// Width in pixels.
    pub width: u32,
    /// Height in pixels.
    pub height: u32,
}

impl Logo {
    /// Reads the size of a picture. Returns `None` if the file does not begin like a PNG.
    pub fn from_png(png: Bytes) -> Option<Self> {
        let header = png.strip_prefix(b"\x89PNG\r\n\x1a\n\0\0\0\x0dIHDR")?;
        let (width, rest) = header.split_first_chunk::<4>()?;
        let (width, height) = (u32::from_be_bytes(*width), u32::from_be_bytes(*rest.first_chunk::<4>()?));
        Some(Self { png, width, height })
    }
}

impl Pipeline {
    /// Turns a JPEG, PNG or WebP picture into a logo with the same proportions and the same transparency.
    ///
    /// # Errors
    /// [`PipelineError::Source`] if the file is no such picture, or too large to decode.
    pub async fn logo_of_picture(
        &self,
        picture: &[u8],
        work_dir: &Path,
        cancel: &CancellationToken,
    ) -> Result<Logo, PipelineError> {
        let factor = format!("min(min(1,{SIDE_MAX}/max(iw,ih)),sqrt({PIXELS_MAX}/iw/ih))");
        // Without premultiplying, the colour of transparent pixels would form a dark edge.
        let graph = format!(
            "format=gbrap,premultiply=inplace=1,\
             scale='max(1,iw*{factor})':'max(1,ih*{factor})':flags=area,\
             unpremultiply=inplace=1,format=rgba,setsar=1"
        );
        let png = self.encode_picture(picture, (&graph, "-c:v png -pred mixed"), work_dir, cancel).await?;
        Logo::from_png(png).ok_or_else(|| PipelineError::transient(OPERATION, "ffmpeg wrote no PNG picture"))
    }

    /// Turns the middle of a JPEG, PNG or WebP picture into a small square JPEG. Transparent parts become white.
    ///
    /// # Errors
    /// As for [`Self::logo_of_picture`].
    pub async fn avatar_of_picture(
        &self,
        picture: &[u8],
        work_dir: &Path,
        cancel: &CancellationToken,
    ) -> Result<Bytes, PipelineError> {
        let graph = format!(
            "format=gbrap,crop='min(iw,ih)':'min(iw,ih)',premultiply=inplace=1,\
             scale={AVATAR_SIDE}:{AVATAR_SIDE}:flags=area,\
             geq=r='r(X,Y)+255-alpha(X,Y)':g='g(X,Y)+255-alpha(X,Y)':b='b(X,Y)+255-alpha(X,Y)':a=255,\
             format=yuvj420p,setsar=1"
        );
        self.encode_picture(picture, (&graph, "-c:v mjpeg -q:v 4"), work_dir, cancel).await
    }

    /// The result has none of the picture's metadata.
    async fn encode_picture(
        &self,
        picture: &[u8],
        (filters, codec): (&str, &'static str),
        work_dir: &Path,
        cancel: &CancellationToken,
    ) -> Result<Bytes, PipelineError> {
        let _permit = self.chosen_posters.acquire(cancel).await?;
        let (directory, mut arguments, upright) = self.picture_input(OPERATION, picture, work_dir).await?;
        arguments.option("-filter_complex", format!("[0:v]{upright}{filters},sidedata=delete[small]"));
        arguments.words("-map [small] -frames:v 1").words(codec).words("-map_metadata -1 -fflags +bitexact");
        arguments.words("-f image2 -update 1").word(OUTPUT_FILE);
        let invocation = self.ffmpeg_run(None, arguments, directory.path(), 0.0);
        let failed = |error| picture_error(OPERATION, error);
        InputContext::default().run(&invocation, cancel, &mut |_: &[u8]| Ok(true)).await.map_err(failed)?;
        read_image(directory.path(), OUTPUT_FILE).await.map_err(failed)
    }
}
