//! Finds and checks the program of an engine, and lets it convert models.

use std::{
    path::{Path, PathBuf},
    time::SystemTime,
};

use triton_media::{Pipeline, speech::ProgramFault};

use super::{error::SpeechError, models::Family};

/// The place of the program, beside this one. The file may appear or change at any time.
pub(super) struct Program {
    family: Family,
    path: PathBuf,
    pipeline: Pipeline,
    /// The modification time of the file that was checked last, and true if it supports the processor.
    checked: Option<(SystemTime, bool)>,
}

impl Program {
    pub(super) fn beside_this_one(family: Family, pipeline: &Pipeline) -> Self {
        let path = std::env::current_exe().unwrap_or_default().with_file_name(family.program());
        Self { family, path, pipeline: pipeline.clone(), checked: None }
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    /// Succeeds if the program exists and this processor can run it. Starts it only if the file has changed.
    pub(super) async fn check(&mut self) -> Result<(), SpeechError> {
        let modified = tokio::fs::metadata(&self.path).await.and_then(|file| file.modified());
        let modified = modified.map_err(|_| SpeechError::ProgramMissing(self.path.clone()))?;
        let is_supported = match self.checked {
            Some((time, is_supported)) if time == modified => is_supported,
            _ => match self.pipeline.check_engine(&self.path).await {
                Ok(()) => true,
                Err(ProgramFault::UnsupportedProcessor) => false,
                Err(ProgramFault::DamagedModel(cause) | ProgramFault::Other(cause)) => {
                    return Err(SpeechError::ProgramFails { path: self.path.clone(), cause });
                }
            },
        };
        self.checked = Some((modified, is_supported));
        if is_supported { Ok(()) } else { Err(SpeechError::UnsupportedProcessor) }
    }

    /// Converts the files of a Hugging Face folder into one model file, which must have a directory of its own.
    pub(super) async fn convert(&self, folder: &Path, output: &Path) -> Result<(), SpeechError> {
        let files = self.family.file_names().map(|name| folder.join(name));
        let result = self.pipeline.convert_speech_model(&self.path, folder, &files, output).await;
        let folder = folder.to_owned();
        result.map_err(|fault| match fault {
            ProgramFault::DamagedModel(cause) => SpeechError::FolderDamaged { family: self.family, folder, cause },
            ProgramFault::UnsupportedProcessor => SpeechError::UnsupportedProcessor,
            ProgramFault::Other(cause) => SpeechError::Conversion { folder, cause },
        })
    }
}
