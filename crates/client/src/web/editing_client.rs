//! Cuts videos and replaces their files.

use http::Method;
use triton_api::{
    VideoId,
    rest::{
        editing::{NewCuts, SoundChoice, route},
        video::Video,
    },
};

use crate::{ClientError, WebClient};

impl WebClient {
    /// Starts to cut a video. The former version plays until the cuts are ready.
    pub async fn cut(&self, id: VideoId, cuts: &NewCuts) -> Result<Video, ClientError> {
        self.call(Method::PUT, &path(route::CUTS, id), Some(cuts)).await
    }

    /// Undoes all cuts at once.
    pub async fn undo_cuts(&self, id: VideoId) -> Result<Video, ClientError> {
        self.call(Method::DELETE, &path(route::CUTS, id), None::<&()>).await
    }

    /// Chooses between mended sound and that of the recording. The former sound plays until the other is ready.
    pub async fn choose_sound(&self, id: VideoId, choice: SoundChoice) -> Result<Video, ClientError> {
        self.call(Method::PUT, &path(route::SOUND, id), Some(&choice)).await
    }

    /// Discards a file that has not replaced the current one yet.
    pub async fn cancel_replacement(&self, id: VideoId) -> Result<Video, ClientError> {
        self.call(Method::DELETE, &path(route::FILE, id), None::<&()>).await
    }

    /// Brings back a former file with its cuts.
    pub async fn restore_former_file(&self, id: VideoId, file: VideoId) -> Result<Video, ClientError> {
        self.post(&file_path(route::FORMER_FILE_RESTORE, id, file)).await
    }

    /// Deletes a former file permanently.
    pub async fn delete_former_file(&self, id: VideoId, file: VideoId) -> Result<Video, ClientError> {
        self.call(Method::DELETE, &file_path(route::FORMER_FILE, id, file), None::<&()>).await
    }
}

fn path(route: &str, id: VideoId) -> String {
    route.replace("{id}", &id.to_string())
}

fn file_path(route: &str, id: VideoId, file: VideoId) -> String {
    path(route, id).replace("{file}", &file.to_string())
}
