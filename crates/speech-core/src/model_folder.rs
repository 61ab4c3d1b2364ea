//! Reads the folder of a model from Hugging Face, and creates the converted file.

use std::{
    fs::{self, File},
    io::{BufReader, BufWriter, Read as _},
    path::Path,
};

use serde::{Deserialize, de::DeserializeOwned};

use crate::{Error, Result};

/// The largest of these files, the vocabulary, has 1 MB.
const MAX_JSON_BYTES: u64 = 16 << 20;

/// Fails unless `config.json` names this type of model.
pub fn require_type(folder: &Path, expected: &str) -> Result<()> {
    #[derive(Deserialize)]
    struct Kind {
        model_type: String,
    }

    let Kind { model_type } = read_json(folder, "config.json")?;
    if model_type != expected {
        return Err(Error::BadModel(format!("config.json describes a model of the type {model_type:?}")));
    }
    Ok(())
}

/// Creates a file and lets `write` fill it. A failure leaves no partial file.
pub fn create(target: &Path, write: impl FnOnce(BufWriter<File>) -> Result<()>) -> Result<()> {
    let file = File::create(target).map_err(Error::writing(target))?;
    let result = write(BufWriter::new(file));
    if result.is_err() && target.is_file() {
        // The first error is the one to report.
        fs::remove_file(target).ok();
    }
    result
}

pub fn read_json<T: DeserializeOwned>(folder: &Path, name: &str) -> Result<T> {
    serde_json::from_reader(BufReader::new(open(folder, name)?.take(MAX_JSON_BYTES))).map_err(|error| {
        if error.is_io() {
            Error::reading(folder.join(name))(error.into())
        } else {
            Error::BadModel(format!("{name} is invalid ({error})"))
        }
    })
}

pub(crate) fn open(folder: &Path, name: &str) -> Result<File> {
    let path = folder.join(name);
    if !path.try_exists().unwrap_or(folder.is_dir()) || path.is_dir() {
        return Err(Error::BadModel(format!("{} has no file {name}", folder.display())));
    }
    File::open(&path).map_err(Error::reading(path))
}
